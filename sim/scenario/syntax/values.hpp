// Conversions between validated JSON values, C++ values and JSON text.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/prng.hpp"
#include "core/base/types.hpp"
#include "sim/scenario/syntax/json.hpp"

namespace snowflk::sim::scenario {

/// A node by number, or by the name that an earlier step gave it.
struct NodeRef {
  u32 number = 0;    // the node id, or 0 if `name` is used
  std::string name;  // "*": any node (links only)
  friend bool operator==(const NodeRef&, const NodeRef&) = default;
};
std::string print(const NodeRef& node);

/// A one-way link between two nodes.
struct LinkRef {
  NodeRef from;
  NodeRef to;
  friend bool operator==(const LinkRef&, const LinkRef&) = default;
};

/// A value in the store, or a reply; std::nullopt is nil.
using Scalar = std::optional<std::string>;

NodeRef node_ref(std::string_view text);
NodeRef node_ref(const Value& value);

/// These return the member `key` of `object`, or `default_value` ("" for strings) if it is absent.
bool bool_member(const Value& object, std::string_view key, bool default_value);
std::string text_member(const Value& object, std::string_view key);
template <class Number>
Number number_member(const Value& object, std::string_view key, Number default_value) {
  const Value* value = object.find(key);
  return value == nullptr ? default_value : static_cast<Number>(value->integer);
}

bool has_any_key(const Value& object, std::initializer_list<std::string_view> keys);

/// The enumerator with this name, if there is one.
template <NamedEnum Enum>
std::optional<Enum> enum_named(std::string_view name) {
  for (unsigned at = 0; !name.empty() && at <= UINT8_MAX; ++at) {
    if (name_of(static_cast<Enum>(at)) == name) return static_cast<Enum>(at);
  }
  return std::nullopt;
}

/// Returns a list's items. Any other value counts as one item, and a null pointer as none.
std::vector<const Value*> items_of(const Value* value);

/// Converts a JSON value to a string: integers become decimal digits, and null becomes nullopt.
Scalar scalar(const Value& value);

/// Views of the bytes of each word.
std::vector<Bytes> byte_views(const std::vector<std::string>& words);

/// Serialize to JSON text.
std::string json_text(std::string_view text);
std::string json_string_array(const std::vector<std::string>& texts);
std::string json_of(const Value& value);

// Parses a scenario's durations and probabilities without rounding.

/// Parses a duration such as "500ms". Returns nullopt if it is malformed or above 10,000 hours.
std::optional<Duration> parse_duration(std::string_view text);

/// Parses "1/400", "0.25" or "25%". Returns nullopt if the ratio is malformed or above 1.
std::optional<Ratio> parse_ratio(std::string_view text);

// Shorthand for long strings in a scenario: {"text": "a", "padded_to": 4} means "a...".

/// Expands each shorthand in `file` to its string. Returns the first error.
std::optional<ParseError> expand_padded_strings(Value& file);
/// Appends `word` as JSON, in the short form if it ends in many dots.
void append_padded_json(std::string_view word, std::string& out);

}  // namespace snowflk::sim::scenario
