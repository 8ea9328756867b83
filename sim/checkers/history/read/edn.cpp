#include "sim/checkers/history/read/edn.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include "core/base/assert.hpp"

namespace snowflk::sim {
namespace {

constexpr std::size_t kEscapeSize = 6;  // length of an escape such as \u00e9
constexpr std::string_view kEdnWhitespace = " \t\r\n,";
constexpr std::string_view kAtomDelimiters = " \t\r\n,()[]{}\";";

/// The UTF-16 code unit of the \uXXXX at the start of `text`.
std::optional<u32> code_unit(std::string_view text) {
  if (!text.starts_with("\\u") || text.size() < kEscapeSize) return std::nullopt;
  u32 code = 0;
  const char* const end = text.data() + kEscapeSize;
  if (std::from_chars(text.data() + 2, end, code, 16).ptr != end) return std::nullopt;
  return code;
}

/// Appends the \uXXXX or the surrogate pair at the start of `text` as UTF-8. Returns the number of
/// characters consumed, or 0 if there is no such escape.
std::size_t append_unicode_escape(std::string_view text, std::string& out) {
  const std::optional<u32> first = code_unit(text);
  if (!first) return 0;
  const u32 second = code_unit(text.substr(kEscapeSize)).value_or(0);
  const bool is_surrogate_pair = (*first & 0xfc00U) == 0xd800 && (second & 0xfc00U) == 0xdc00;
  const u32 code =
      is_surrogate_pair ? 0x10000 + ((*first & 0x3ffU) << 10U) + (second & 0x3ffU) : *first;
  const auto put = [&out](u32 byte) { out += static_cast<char>(byte); };
  if (is_surrogate_pair) put(0xf0U | (code >> 18U));
  if (code >= 0x800) put((is_surrogate_pair ? 0x80U : 0xe0U) | ((code >> 12U) & 0x3fU));
  if (code >= 0x80) put((code >= 0x800 ? 0x80U : 0xc0U) | ((code >> 6U) & 0x3fU));
  put(code >= 0x80 ? 0x80U | (code & 0x3fU) : code);
  return is_surrogate_pair ? 2 * kEscapeSize : kEscapeSize;
}

/// The character that a backslash and `letter` stand for in a string.
std::optional<char> unescaped(char letter) {
  constexpr std::string_view kLetters = "nrtbf\"\\";
  constexpr std::string_view kUnescapedCharacters = "\n\r\t\b\f\"\\";
  const std::size_t at = kLetters.find(letter);
  if (at == std::string_view::npos) return std::nullopt;
  return kUnescapedCharacters[at];
}

/// The size of the text in quotes at the beginning of `text`, with both quotes.
std::size_t quoted_string_size(std::string_view text) {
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

std::unexpected<InputError> EdnReader::parse_error(std::string what) const {
  return std::unexpected(InputError{.line = line_, .what = std::move(what)});
}

void EdnReader::advance(std::size_t count) {
  SNOWFLK_ASSERT(count <= remaining_text_.size());
  line_ += static_cast<u64>(std::ranges::count(remaining_text_.substr(0, count), '\n'));
  remaining_text_.remove_prefix(count);
}

bool EdnReader::has_more() {
  for (;;) {
    advance(std::min(remaining_text_.find_first_not_of(kEdnWhitespace), remaining_text_.size()));
    if (!remaining_text_.starts_with(';')) return !remaining_text_.empty();
    advance(std::min(remaining_text_.find('\n'), remaining_text_.size()));
  }
}

EdnReader::Result EdnReader::next() {
  SNOWFLK_ASSERT(!remaining_text_.empty());
  return value(0);
}

// The recursion is bounded: value() refuses to go deeper than kDepthMax.
EdnReader::Result EdnReader::value(u32 depth) {
  if (!has_more()) return parse_error("expected a value before the end of the file");
  if (depth > kDepthMax) {
    return parse_error("expected at most " + std::to_string(kDepthMax) + " nested brackets");
  }
  switch (remaining_text_.front()) {
    case '{': return parse_collection('}', Edn::Kind::map, depth);
    case '[': return parse_collection(']', Edn::Kind::sequence, depth);
    case '(': return parse_collection(')', Edn::Kind::sequence, depth);
    case '"': return string();
    case '#': return parse_hash_prefix(depth);
    case '}':
    case ']':
    case ')':
      return parse_error(std::string{"expected a value, found '"} + remaining_text_.front() + "'");
    default: return parse_atom();
  }
}

EdnReader::Result EdnReader::parse_collection(char close, Edn::Kind kind, u32 depth) {
  Edn out{.kind = kind, .line = line_};
  advance(1);
  for (;;) {
    if (!has_more()) {
      return parse_error(std::string{"expected '"} + close + "' before the end of the file");
    }
    if (remaining_text_.front() == close) break;
    if (remaining_text_.starts_with("#_")) {  // a comment: the next value is ignored
      advance(2);
      if (auto discarded = value(depth + 1); !discarded) return discarded;
      continue;
    }
    auto item = value(depth + 1);
    if (!item) return item;
    out.items.push_back(std::move(*item));
  }
  advance(1);
  if (kind == Edn::Kind::map && out.items.size() % 2 != 0) {
    return parse_error("expected a value for each key of the map");
  }
  return out;
}

EdnReader::Result EdnReader::string() {
  Edn out{.kind = Edn::Kind::string, .line = line_};
  std::size_t at = 1;
  for (; at < remaining_text_.size() && remaining_text_[at] != '"'; ++at) {
    if (remaining_text_[at] != '\\') {
      out.text += remaining_text_[at];
      continue;
    }
    at += 1;
    if (at == remaining_text_.size()) break;
    if (const std::optional<char> decoded = unescaped(remaining_text_[at])) {
      out.text += *decoded;
    } else if (const auto size = append_unicode_escape(remaining_text_.substr(at - 1), out.text);
               size != 0) {
      at += size - 2;
    } else {
      return parse_error(R"(expected \n, \r, \t, \b, \f, \uXXXX, \\ or \" within a string)");
    }
  }
  if (at >= remaining_text_.size()) return parse_error("expected '\"' before the end of the file");
  advance(at + 1);
  return out;
}

/// Parses what follows '#': #{set}, #tag value or #_ignored value. Clojure also prints ##Inf,
/// #'variable, #"regex" and #<object>, mostly in errors; each is read as one symbol.
EdnReader::Result EdnReader::parse_hash_prefix(u32 depth) {
  advance(1);
  if (remaining_text_.starts_with('{')) return parse_collection('}', Edn::Kind::set, depth);
  if (remaining_text_.starts_with('#') || remaining_text_.starts_with('\'')) return parse_atom();
  if (remaining_text_.starts_with('"')) return take_symbol(quoted_string_size(remaining_text_));
  if (remaining_text_.starts_with('<')) {
    return take_symbol(std::min(remaining_text_.find('>'), remaining_text_.size() - 1) + 1);
  }
  if (remaining_text_.starts_with('_')) {
    advance(1);
    if (auto discarded = value(depth + 1); !discarded) return discarded;
    return value(depth + 1);
  }
  advance(std::min(remaining_text_.find_first_of(kAtomDelimiters), remaining_text_.size()));
  return value(depth + 1);
}

/// The next `size` characters, as a symbol.
Edn EdnReader::take_symbol(std::size_t size) {
  Edn out{.kind = Edn::Kind::symbol,
          .text = std::string{remaining_text_.substr(0, size)},
          .line = line_};
  advance(size);
  return out;
}

Edn EdnReader::parse_atom() {
  const std::size_t size_min = remaining_text_.starts_with('\\') ? 2 : 1;  // \( is a character
  Edn out = take_symbol(
      std::min(remaining_text_.find_first_of(kAtomDelimiters, size_min), remaining_text_.size()));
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
