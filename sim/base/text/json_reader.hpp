// Reads untrusted JSON into a tree of the caller's choice. Unlike nlohmann::json::parse(), it
// bounds the depth, notices repeated keys, and keeps line numbers and the text of numbers.
#pragma once

#include <cstddef>
#include <expected>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "core/base/types.hpp"

namespace snowflk::sim {

struct JsonError {
  enum class Kind : u8 { syntax, too_deep, number_too_large, conflicting_key };
  Kind kind = Kind::syntax;
  u32 line = 1;
  std::size_t byte = 0;      // for a syntax error, counted from 1
  std::string token = {};    // the number or the key
  std::string path = {};     // $.script[3].isolate
  std::string message = {};  // for a syntax error, in nlohmann's words
};

/// A SAX handler for nlohmann's parser. `Tree` provides:
/// - `Value` and `kDepthMax`;
/// - `make(x)` for null, booleans, integers, strings and an empty container's `value_t`, and
///   `make(x, text)` for other numbers;
/// - `locate(value, line, depth)`, which is called where a value starts;
/// - `append(array, value)`, and `insert(object, key, value)`, which may refuse a repeated key.
template <class Tree>
class JsonReader {
 public:
  using Json = nlohmann::json;
  using Value = Tree::Value;

  /// Stops at a NUL byte.
  static std::expected<Value, JsonError> read(std::string_view text, Tree tree = {}) {
    JsonReader reader{tree};
    if (Json::sax_parse(Cursor{std::to_address(text.begin()), &reader},
                        Cursor{std::to_address(text.end()), &reader}, &reader)) {
      return std::move(reader.root_);
    }
    return std::unexpected(std::move(reader.error_));
  }

  bool null() { return scalar(Tree::make(nullptr)); }
  bool boolean(bool value) { return scalar(Tree::make(value)); }
  bool number_integer(i64 value) { return scalar(Tree::make(value)); }
  bool number_unsigned(u64 value) { return scalar(Tree::make(value)); }
  bool number_float(Json::number_float_t value, const std::string& text) {
    return scalar(Tree::make(value, text));
  }
  bool string(const std::string& value) { return scalar(Tree::make(value)); }
  static bool binary(const Json::binary_t& /*value*/) { return false; }
  bool start_object(std::size_t /*size*/) { return open(Json::value_t::object); }
  bool start_array(std::size_t /*size*/) { return open(Json::value_t::array); }
  bool end_object() { return close(); }
  bool end_array() { return close(); }
  bool key(const std::string& name) {
    open_.back().key = name;
    open_.back().key_line = line_;
    return true;
  }
  bool parse_error(std::size_t byte, const std::string& token, const Json::exception& error) {
    constexpr int kNumberOverflow = 406;  // nlohmann's exception id
    return fail({.kind = error.id == kNumberOverflow ? Kind::number_too_large : Kind::syntax,
                 .line = line_,
                 .byte = byte,
                 .token = token,
                 .message = error.what()});
  }

 private:
  using Kind = JsonError::Kind;

  /// An input iterator that counts the lines that the parser has consumed.
  struct Cursor {
    using iterator_category = std::input_iterator_tag;
    using value_type = char;
    using difference_type = std::ptrdiff_t;
    using pointer = const char*;
    using reference = const char&;

    reference operator*() const { return *at; }
    Cursor& operator++() {
      reader->line_ = reader->next_line_;
      if (*at++ == '\n') reader->next_line_ += 1;
      return *this;
    }
    bool operator==(const Cursor& other) const { return at == other.at; }

    const char* at;
    JsonReader* reader;
  };

  struct Container {
    Value value;
    std::size_t size = 0;                 // of an array
    std::optional<std::string> key = {};  // of the object member that is being read
    u32 key_line = 0;
  };

  explicit JsonReader(Tree tree) : tree_(tree) {}

  bool scalar(Value value) {
    tree_.locate(value, line_, open_.size());
    return add(std::move(value));
  }
  bool open(Json::value_t type) {
    if (open_.size() == Tree::kDepthMax) return fail({.kind = Kind::too_deep, .line = line_});
    open_.push_back({.value = Tree::make(type)});
    tree_.locate(open_.back().value, line_, open_.size() - 1);
    return true;
  }
  bool close() {
    Value value = std::move(open_.back().value);
    open_.pop_back();
    return add(std::move(value));
  }
  bool add(Value value) {
    if (open_.empty()) {
      root_ = std::move(value);
    } else if (auto key = std::exchange(open_.back().key, std::nullopt); !key) {
      Tree::append(open_.back().value, std::move(value));
      open_.back().size += 1;
    } else if (!Tree::insert(open_.back().value, *key, std::move(value))) {
      return fail({.kind = Kind::conflicting_key, .line = open_.back().key_line, .token = *key});
    }
    return true;
  }
  bool fail(JsonError error) {
    error_ = std::move(error);
    error_.path = "$";
    for (const Container& container : open_) {
      if (container.key) {
        error_.path += '.' + *container.key;
      } else if (&container != &open_.back()) {
        error_.path += '[' + std::to_string(container.size) + ']';
      }
    }
    return false;
  }

  Tree tree_;
  Value root_;
  std::vector<Container> open_;  // unfinished containers, the innermost last
  // The parser reads one character beyond a number, which may be the end of its line. So `line_` is
  // the line of the character that was read last.
  u32 line_ = 1;
  u32 next_line_ = 1;
  JsonError error_;
};

}  // namespace snowflk::sim
