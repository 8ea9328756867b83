#include "sim/scenario/syntax/json.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "sim/base/text/encoding.hpp"
#include "sim/base/text/json_reader.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Strips the prefix from a nlohmann error message: "[json.exception.parse_error.101] parse error
/// at line 1, column 2: ".
std::string_view strip_error_prefix(std::string_view message) {
  if (const auto bracket = message.find("] "); bracket != std::string_view::npos) {
    message.remove_prefix(bracket + 2);
  }
  const auto column = message.find("column");
  if (column == std::string_view::npos) return message;
  const auto colon = message.find(": ", column);
  return colon == std::string_view::npos ? message : message.substr(colon + 2);
}

struct ValueTree {
  using Value = scenario::Value;
  static constexpr std::size_t kDepthMax = scenario::kDepthMax;

  static Value make(std::nullptr_t) { return {}; }
  static Value make(bool value) { return {.kind = ValueKind::boolean, .boolean = value}; }
  static Value make(i64 value) { return {.kind = ValueKind::integer, .integer = value}; }
  static Value make(u64 value) {
    if (std::in_range<i64>(value)) return make(static_cast<i64>(value));
    return {.kind = ValueKind::number, .text = std::to_string(value)};
  }
  static Value make(nlohmann::json::number_float_t /*value*/, const std::string& text) {
    return {.kind = ValueKind::number, .text = text};
  }
  static Value make(const std::string& text) { return {.kind = ValueKind::text, .text = text}; }
  static Value make(nlohmann::json::value_t type) {
    return {.kind = type == nlohmann::json::value_t::object ? ValueKind::object : ValueKind::list};
  }
  static void locate(Value& value, u32 line, std::size_t /*depth*/) { value.line = line; }
  static void append(Value& list, Value value) { list.items.push_back(std::move(value)); }
  static bool insert(Value& object, const std::string& key, Value value) {
    if (object.find(key) != nullptr) return false;
    object.keys.push_back(key);
    object.items.push_back(std::move(value));
    return true;
  }
};

std::string json_error_message(const JsonError& error) {
  switch (error.kind) {
    case JsonError::Kind::syntax: break;
    case JsonError::Kind::too_deep: return fmt::format("nested deeper than {} levels", kDepthMax);
    case JsonError::Kind::number_too_large: return "the number is too large";
    case JsonError::Kind::conflicting_key: return fmt::format("duplicate key \"{}\"", error.token);
  }
  const std::string text{strip_error_prefix(error.message)};
  // Newer versions of the library call an input empty if it starts with a NUL byte.
  const bool is_nul = text.starts_with("attempting to parse an empty input");
  return is_nul ? "syntax error: the file starts with a NUL byte" : text;
}

}  // namespace

std::string describe(std::string_view file, const ParseError& error) {
  std::string line{file};
  if (error.line != 0) line += fmt::format(":{}", error.line);
  if (!error.path.empty()) line += fmt::format(": {}", error.path);
  return fmt::format("{}: {}", line, error.text);
}

std::string_view name_of(ValueKind kind) {
  switch (kind) {
    case ValueKind::null: return "null";
    case ValueKind::boolean: return "a boolean";
    case ValueKind::integer: return "an integer";
    case ValueKind::number: return "a number that is not a 64-bit integer";
    case ValueKind::text: return "a string";
    case ValueKind::list: return "a list";
    case ValueKind::object: return "an object";
  }
  return "?";
}

const Value* Value::find(std::string_view key) const {
  const auto found = std::ranges::find(keys, key);
  if (found == keys.end()) return nullptr;
  const auto at = static_cast<std::size_t>(found - keys.begin());
  return at < items.size() ? &items[at] : nullptr;
}

const Value* Value::find(std::string_view group, std::string_view key) const {
  const Value* object = find(group);
  return object == nullptr ? nullptr : object->find(key);
}

Value* Value::find(std::string_view key) {
  return const_cast<Value*>(std::as_const(*this).find(key));
}

Value& Value::set(std::string_view key, Value value) {
  value.line = line;
  if (Value* member = find(key)) return *member = std::move(value);
  keys.emplace_back(key);
  return items.emplace_back(std::move(value));
}

void Value::erase(std::string_view key) {
  const auto found = std::ranges::find(keys, key);
  if (found == keys.end()) return;
  items.erase(items.begin() + (found - keys.begin()));
  keys.erase(found);
}

Value integer_value(i64 number) {
  Value value;
  value.kind = ValueKind::integer;
  value.integer = number;
  return value;
}

Value boolean_value(bool boolean) {
  Value value;
  value.kind = ValueKind::boolean;
  value.boolean = boolean;
  return value;
}

Value text_value(std::string text) {
  Value value;
  value.kind = ValueKind::text;
  value.text = std::move(text);
  return value;
}

ParseError error_at_key(const Value& file, std::string_view key, std::string text) {
  return {.line = file.find(key)->line, .path = fmt::format("$.{}", key), .text = std::move(text)};
}

std::expected<Value, ParseError> parse_json(std::string_view text) {
  if (text.find_first_not_of(" \t\r\n") == std::string_view::npos) {
    return std::unexpected(
        ParseError{.path = {}, .text = "the file is empty; expected a scenario, a JSON object"});
  }
  if (text.size() > kFileBytesMax) {
    return std::unexpected(ParseError{
        .path = {}, .text = fmt::format("the file has more than {} bytes", kFileBytesMax)});
  }
  const auto strict_json = to_strict_json(text);
  if (!strict_json) return std::unexpected(strict_json.error());
  auto root = JsonReader<ValueTree>::read(*strict_json);
  if (root) return *std::move(root);
  const JsonError& error = root.error();
  return std::unexpected(
      ParseError{.line = error.line, .path = error.path, .text = json_error_message(error)});
}

namespace {

/// Returns the length of the first UTF-8 character of `text`, or 0 if it is invalid.
std::size_t character_size(std::string_view text) {
  const auto byte = [&](std::size_t at) { return static_cast<unsigned char>(text[at]); };
  const std::size_t size = byte(0) < 0x80                      ? 1
                           : byte(0) >= 0xc2 && byte(0) < 0xe0 ? 2
                           : (byte(0) & 0xf0) == 0xe0          ? 3
                           : byte(0) >= 0xf0 && byte(0) < 0xf5 ? 4
                                                               : 0;
  if (size == 0 || text.size() < size) return 0;
  for (std::size_t at = 1; at < size; ++at) {
    if ((byte(at) & 0xc0) != 0x80) return 0;
  }
  return size;
}

std::optional<ParseError> validate_encoding(std::string_view file) {
  if (!utf8_text_of(file)) return ParseError{.path = {}, .text = kUtf16Error};
  u32 line = 1;
  for (std::string_view rest = file; !rest.empty();) {
    const std::size_t size = character_size(rest);
    if (size == 0) {
      return ParseError{
          .line = line,
          .path = {},
          .text = fmt::format("the byte 0x{:02x} is not UTF-8: the file is in another "
                              "encoding, such as a Windows code page. Save it as UTF-8",
                              static_cast<unsigned char>(rest[0]))};
    }
    if (rest[0] == '\n') line += 1;
    rest.remove_prefix(size);
  }
  return std::nullopt;
}

/// The position of the quote that closes the string at `at`, or one beyond the text.
std::size_t closing_quote(std::string_view text, std::size_t at) {
  for (++at; at < text.size() && text[at] != '"'; ++at) {
    if (text[at] == '\\') ++at;
  }
  return at;
}

/// The length of the comment that `text` starts with; 0: there is none; npos: it is unterminated.
std::size_t comment_size(std::string_view text) {
  if (text.starts_with("//")) return std::min(text.find('\n'), text.size());
  if (!text.starts_with("/*")) return 0;
  const std::size_t end = text.find("*/", 2);
  return end == std::string_view::npos ? end : end + 2;
}

}  // namespace

std::expected<std::string, ParseError> to_strict_json(std::string_view file) {
  if (auto failure = validate_encoding(file)) return std::unexpected(*std::move(failure));
  std::string text{file};
  char* comma = nullptr;  // the previous token, if it is a comma
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::size_t comment = comment_size(std::string_view{text}.substr(at));
    if (comment == std::string_view::npos) break;  // The parser reports the unterminated comment.
    std::replace_if(&text[at], &text[at + comment], [](char c) { return c != '\n'; }, ' ');
    if (std::string_view{" \t\r\n"}.contains(text[at])) continue;
    if ((text[at] == '}' || text[at] == ']') && comma != nullptr) *comma = ' ';
    comma = text[at] == ',' ? &text[at] : nullptr;
    if (text[at] == '"') at = closing_quote(text, at);
  }
  return text;
}

}  // namespace snowflk::sim::scenario
