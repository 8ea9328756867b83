// The schema types for scenario files, and check(), which validates a value against a schema.
//
// The parser, its error messages and the JSON Schema use the same tables (forms.cpp), so they
// cannot disagree.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/kv/service.hpp"
#include "sim/base/options.hpp"
#include "sim/scenario/syntax/json.hpp"

namespace snowflk::sim::scenario {

enum class Kind : u8 {
  text,
  file,    // the name of a file in a node's data directory
  digits,  // a string of binary digits, such as "0110"
  boolean,
  integer,         // an integer in [`low`, `high`]
  duration,        // "500ms"
  fraction,        // a fraction in whole millionths: "1/400", "0.25", "25%"
  word,            // one of `words`
  scalar,          // a stored value: a string, an integer or null
  any,             // any JSON: a reply, or a field of a state
  node,            // 1, "n1", "leader", or a name defined by an earlier "as"
  voter,           // a node, or 0 for nobody
  member,          // a node, or "all"
  node_or_link,    // a node, a link, or "all"
  link,            // "1->2", "old<->3", "*->2"
  form,            // an object with the keys of `form`
  list,            // a list of `element`
  one_or_list,     // one `element`, or a list of them
  by_node,         // a map from node to `element`
  all_or_by_node,  // one `element` for all nodes, or a map from node to `element`
  by_name,         // a map from any name to `element`
  by_field,        // a map from a user-defined state machine's field name to `element`
  by_proposal,     // a map from a proposal's name to `element`
  condition,       // one of `words`, or an object with the keys of `form`
};

struct ObjectSchema;

struct ValueShape {
  Kind kind = Kind::text;
  i64 low = 0;
  i64 high = 0;
  std::span<const std::string_view> words = {};
  const ObjectSchema* form = nullptr;
  const ValueShape* element = nullptr;
};

struct Key {
  std::string_view name;
  ValueShape shape;
  std::string_view help_text;  // description, without a final period
  bool required = false;
  std::string default_value = {};  // the default value; empty if none, or given in `help_text`
};

struct ObjectSchema {
  std::string_view name;  // "a step", as in "a step has no such key"
  std::vector<Key> keys;
  [[nodiscard]] const Key* find(std::string_view key_name) const;
};

/// The names that a value may use. Each step of a script can add some.
struct Names {
  u32 nodes = 9;
  std::vector<std::string> node_names;
  std::vector<std::string> proposal_names;
  const machine::Type* type = &kv::key_value_type();    // the state machine under test
  std::span<const std::string> custom_message_names{};  // user-defined message types, if any
  bool has_own_commands = false;                        // The system validates them.
  bool is_initial_state = false;  // the value describes the cluster before it runs
};

/// Returns an error message unless `text` is a valid node id or name.
std::optional<std::string> validate_node_ref(std::string_view text, const Names& names);

/// Validates `value`, located at `path`. Returns the first error, or nullopt.
std::optional<ParseError> check(const Value& value, const ValueShape& shape,
                                const std::string& path, const Names& names);
std::optional<ParseError> check(const Value& value, const ObjectSchema& form,
                                const std::string& path, const Names& names);

/// Returns a spelling suggestion to append to an error message, or "" if no word is close.
std::string hint(std::string_view word, std::span<const std::string_view> words);

}  // namespace snowflk::sim::scenario
