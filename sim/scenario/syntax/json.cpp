// nlohmann's parser, fed through an iterator that counts lines.
#include "sim/scenario/syntax/json.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/base/assert.hpp"
#include "sim/base/text/line_cursor.hpp"
#include "sim/scenario/syntax/plain_json.hpp"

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

class Builder {
 public:
  using Json = nlohmann::json;

  explicit Builder(const LinePosition& position) : position_(position) {}

  bool null() { return add(ValueKind::null) != nullptr; }
  bool boolean(bool value) { return add(ValueKind::boolean, &Value::boolean, value); }
  bool number_integer(i64 value) { return add(ValueKind::integer, &Value::integer, value); }
  bool number_unsigned(Json::number_unsigned_t value) {
    if (value <= static_cast<u64>(INT64_MAX)) return number_integer(static_cast<i64>(value));
    return add(ValueKind::number, &Value::text, fmt::format("{}", value));
  }
  bool number_float(Json::number_float_t, const std::string& source_text) {
    return add(ValueKind::number, &Value::text, source_text);
  }
  bool string(const std::string& value) { return add(ValueKind::text, &Value::text, value); }
  bool binary(const Json::binary_t&) { return false; }
  bool start_object(std::size_t) { return open(ValueKind::object); }
  bool start_array(std::size_t) { return open(ValueKind::list); }
  bool end_object() { return close(); }
  bool end_array() { return close(); }
  bool key(const std::string& name) {
    Value& object = *open_containers_.back();
    if (object.find(name) != nullptr) {
      return fail(fmt::format("duplicate key \"{}\"", name));
    }
    object.keys.push_back(name);
    return true;
  }
  bool parse_error(std::size_t, const std::string&, const nlohmann::detail::exception& error) {
    constexpr int kNumberOverflow = 406;  // nlohmann's exception id
    if (error.id == kNumberOverflow) return fail("the number is too large");
    const std::string text{strip_error_prefix(error.what())};
    // Newer versions of the library call an input empty if it starts with a NUL byte.
    const bool is_nul = text.starts_with("attempting to parse an empty input");
    return fail(is_nul ? "syntax error: the file starts with a NUL byte" : text);
  }

  std::expected<Value, ParseError> take() {
    if (!error_.text.empty()) return std::unexpected(std::move(error_));
    return std::move(root_);
  }

 private:
  // `open_containers_` points only to open containers. No list grows while one of its items is
  // open, so these pointers stay valid.
  Value* add(ValueKind kind) {
    Value& value = open_containers_.empty() ? root_ : open_containers_.back()->items.emplace_back();
    value.kind = kind;
    value.line = position_.line;
    return &value;
  }
  template <class T>
  bool add(ValueKind kind, T Value::* member, const T& content) {
    add(kind)->*member = content;
    return true;
  }
  bool open(ValueKind kind) {
    if (open_containers_.size() == kDepthMax) {
      return fail(fmt::format("nested deeper than {} levels", kDepthMax));
    }
    open_containers_.push_back(add(kind));
    return true;
  }
  bool close() {
    SNOWFLK_ASSERT(!open_containers_.empty());
    open_containers_.pop_back();
    return true;
  }
  bool fail(std::string text) {
    error_ = ParseError{.line = position_.line, .path = path(), .text = std::move(text)};
    return false;
  }
  [[nodiscard]] std::string path() const {
    std::string path = "$";
    for (std::size_t level = 0; level + 1 < open_containers_.size(); ++level) {
      const Value& container = *open_containers_[level];
      path += container.kind == ValueKind::object ? fmt::format(".{}", container.keys.back())
                                                  : fmt::format("[{}]", container.items.size() - 1);
    }
    if (!open_containers_.empty() &&
        open_containers_.back()->keys.size() > open_containers_.back()->items.size()) {
      path += fmt::format(".{}", open_containers_.back()->keys.back());
    }
    return path;
  }

  const LinePosition& position_;
  Value root_;
  std::vector<Value*> open_containers_;
  ParseError error_;
};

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
  LinePosition position;
  Builder builder{position};
  const char* const begin = strict_json->data();
  const char* const end = begin + strict_json->size();
  // The builder records the first error, so the return value is redundant.
  static_cast<void>(nlohmann::json::sax_parse(LineCursor{begin, &position},
                                              LineCursor{end, &position}, &builder));
  return builder.take();
}

}  // namespace snowflk::sim::scenario
