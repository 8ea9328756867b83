#include "sim/history/read/edn.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include "core/base/assert.hpp"

namespace snowflk::sim {
namespace {

constexpr std::string_view kBlank = " \t\r\n,";
constexpr std::string_view kEndsAtom = " \t\r\n,()[]{}\";";

/// Appends the UTF-16 code unit of \uXXXX as UTF-8. False: `digits` are not four hex digits.
bool append_code_unit(std::string_view digits, std::string& out) {
  u32 code = 0;
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), code, 16);
  if (read.ptr - digits.data() != 4) return false;
  const auto put = [&out](u32 byte) { out += static_cast<char>(byte); };
  if (code >= 0x800) put(0xe0U | (code >> 12U));
  if (code >= 0x80) put((code >= 0x800 ? 0x80U : 0xc0U) | ((code >> 6U) & 0x3fU));
  put(code >= 0x80 ? 0x80U | (code & 0x3fU) : code);
  return true;
}

/// The character that a backslash and `letter` stand for in a string.
std::optional<char> unescaped(char letter) {
  constexpr std::string_view kLetters = "nrtbf\"\\";
  constexpr std::string_view kMeant = "\n\r\t\b\f\"\\";
  const std::size_t at = kLetters.find(letter);
  if (at == std::string_view::npos) return std::nullopt;
  return kMeant[at];
}

/// The size of the text in quotes at the beginning of `text`, with both quotes.
std::size_t quoted_size(std::string_view text) {
  std::size_t at = 1;
  while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2U : 1U;
  return std::min(at + 1, text.size());
}

}  // namespace

const Edn* Edn::find(std::string_view name) const {
  if (kind != Kind::map) return nullptr;
  for (std::size_t at = 0; at + 1 < items.size(); at += 2) {
    if (items[at].kind == Kind::keyword && items[at].text == name) return &items[at + 1];
  }
  return nullptr;
}

std::unexpected<InputError> EdnReader::wrong(std::string what) const {
  return std::unexpected(InputError{.line = line_, .what = std::move(what)});
}

void EdnReader::advance(std::size_t count) {
  SNOWFLK_ASSERT(count <= rest_.size());
  line_ += static_cast<u64>(std::ranges::count(rest_.substr(0, count), '\n'));
  rest_.remove_prefix(count);
}

bool EdnReader::more() {
  for (;;) {
    advance(std::min(rest_.find_first_not_of(kBlank), rest_.size()));
    if (!rest_.starts_with(';')) return !rest_.empty();
    advance(std::min(rest_.find('\n'), rest_.size()));
  }
}

EdnReader::Result EdnReader::next() {
  SNOWFLK_ASSERT(!rest_.empty());
  return value(0);
}

// The recursion is bounded: value() refuses to go deeper than kDepthMax.
EdnReader::Result EdnReader::value(u32 depth) {
  if (!more()) return wrong("expected a value before the end of the file");
  if (depth > kDepthMax) {
    return wrong("expected at most " + std::to_string(kDepthMax) + " nested brackets");
  }
  switch (rest_.front()) {
    case '{': return list('}', Edn::Kind::map, depth);
    case '[': return list(']', Edn::Kind::sequence, depth);
    case '(': return list(')', Edn::Kind::sequence, depth);
    case '"': return string();
    case '#': return dispatch(depth);
    case '}':
    case ']':
    case ')': return wrong(std::string{"expected a value, found '"} + rest_.front() + "'");
    default: return atom();
  }
}

EdnReader::Result EdnReader::list(char close, Edn::Kind kind, u32 depth) {
  Edn out{.kind = kind, .line = line_};
  advance(1);
  for (;;) {
    if (!more()) {
      return wrong(std::string{"expected '"} + close + "' before the end of the file");
    }
    if (rest_.front() == close) break;
    if (rest_.starts_with("#_")) {  // a comment: the next value is ignored
      advance(2);
      if (auto left_out = value(depth + 1); !left_out) return left_out;
      continue;
    }
    auto item = value(depth + 1);
    if (!item) return item;
    out.items.push_back(std::move(*item));
  }
  advance(1);
  if (kind == Edn::Kind::map && out.items.size() % 2 != 0) {
    return wrong("expected a value for each key of the map");
  }
  return out;
}

EdnReader::Result EdnReader::string() {
  Edn out{.kind = Edn::Kind::string, .line = line_};
  std::size_t at = 1;
  for (; at < rest_.size() && rest_[at] != '"'; ++at) {
    if (rest_[at] != '\\') {
      out.text += rest_[at];
      continue;
    }
    at += 1;
    if (at == rest_.size()) break;
    if (const std::optional<char> meant = unescaped(rest_[at])) {
      out.text += *meant;
    } else if (rest_[at] == 'u' && append_code_unit(rest_.substr(at + 1, 4), out.text)) {
      at += 4;
    } else {
      return wrong(R"(expected \n, \r, \t, \b, \f, \uXXXX, \\ or \" within a string)");
    }
  }
  if (at >= rest_.size()) return wrong("expected '\"' before the end of the file");
  advance(at + 1);
  return out;
}

/// #{set}, #tag value, #_ignored value. Clojure also prints ##Inf, #'variable, #"expression" and
/// #<object>, in errors above all; each of these is one symbol.
EdnReader::Result EdnReader::dispatch(u32 depth) {
  advance(1);
  if (rest_.starts_with('{')) return list('}', Edn::Kind::sequence, depth);
  if (rest_.starts_with('#') || rest_.starts_with('\'')) return atom();
  if (rest_.starts_with('"')) return word(quoted_size(rest_));
  if (rest_.starts_with('<')) return word(std::min(rest_.find('>'), rest_.size() - 1) + 1);
  if (rest_.starts_with('_')) {
    advance(1);
    if (auto left_out = value(depth + 1); !left_out) return left_out;
    return value(depth + 1);
  }
  advance(std::min(rest_.find_first_of(kEndsAtom), rest_.size()));
  return value(depth + 1);
}

/// The next `size` characters, as a symbol.
Edn EdnReader::word(std::size_t size) {
  Edn out{.kind = Edn::Kind::symbol, .text = std::string{rest_.substr(0, size)}, .line = line_};
  advance(size);
  return out;
}

Edn EdnReader::atom() {
  const std::size_t least = rest_.starts_with('\\') ? 2 : 1;  // \( is a character
  Edn out = word(std::min(rest_.find_first_of(kEndsAtom, least), rest_.size()));
  std::string& text = out.text;
  const std::size_t digit = text.starts_with('-') || text.starts_with('+') ? 1 : 0;
  if (text == "nil") out.kind = Edn::Kind::nil;
  if (text == "true" || text == "false") out.kind = Edn::Kind::boolean;
  if (text.size() > digit && text[digit] >= '0' && text[digit] <= '9') {
    out.kind = Edn::Kind::number;
    if (text.ends_with('N')) text.pop_back();  // 1N equals 1
  }
  if (text.starts_with(':')) {
    out.kind = Edn::Kind::keyword;
    text.erase(0, 1);
  }
  return out;
}

}  // namespace snowflk::sim
