// Parses a scenario's JSON, keeping each value's line number for error messages.
//
// It checks syntax, encoding, depth, duplicate keys and numbers that are too large. form.hpp checks
// which keys and values are allowed.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/types.hpp"

namespace snowflk::sim::scenario {

inline constexpr std::size_t kFileBytesMax = 4UL << 20;
inline constexpr std::size_t kDepthMax = 32;

/// What is wrong with a scenario, and where.
struct ParseError {
  u32 line = 0;      // from 1; 0 if no line applies
  std::string path;  // $.script[3].isolate; empty: the file as a whole
  std::string text;  // what was found and what was expected
  friend bool operator==(const ParseError&, const ParseError&) = default;
};

/// "FILE:LINE: PATH: TEXT", in one line.
std::string describe(std::string_view file, const ParseError& error);

enum class ValueKind : u8 { null, boolean, integer, number, text, list, object };
/// The type's name for error messages, such as "a list".
std::string_view name_of(ValueKind kind);

struct Value {
  ValueKind kind = ValueKind::null;
  u32 line = 0;
  bool boolean = false;
  i64 integer = 0;
  std::string text = {};               // a string, or the source text of a non-integer number
  std::vector<std::string> keys = {};  // an object's unique keys; keys[i] names items[i]
  std::vector<Value> items = {};       // a list's elements or an object's values

  /// The member `key` of an object; null if there is none.
  [[nodiscard]] const Value* find(std::string_view key) const;
  /// The member `key` of the member `group`; null if either is missing.
  [[nodiscard]] const Value* find(std::string_view group, std::string_view key) const;
  [[nodiscard]] Value* find(std::string_view key);
  /// Sets the member `key` of an object, or appends it. Returns the member.
  Value& set(std::string_view key, Value value);
  /// Removes the member `key` of an object, if it has one.
  void erase(std::string_view key);
};

Value integer_value(i64 number);
Value boolean_value(bool boolean);
Value text_value(std::string text);

/// An error at a top-level key. REQUIRES: `file` has that key.
ParseError error_at_key(const Value& file, std::string_view key, std::string text);

/// Parses untrusted input. Returns the root value or the first error.
std::expected<Value, ParseError> parse_json(std::string_view text);

/// Replaces comments and trailing commas with spaces, preserving lines and columns. Rejects input
/// that is not UTF-8, naming its likely encoding.
std::expected<std::string, ParseError> to_strict_json(std::string_view file);

}  // namespace snowflk::sim::scenario
