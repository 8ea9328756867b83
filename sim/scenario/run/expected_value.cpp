#include "sim/scenario/run/expected_value.hpp"

#include <fmt/format.h>

#include "core/wire/resp_reply.hpp"
#include "sim/scenario/syntax/values.hpp"

namespace snowflk::sim::scenario {
namespace {

bool has_items(const Value& value) {
  return value.kind == ValueKind::list || value.kind == ValueKind::object;
}

/// Converts a scalar JSON value to a string, or null to nullopt. REQUIRES: !has_items(value).
Scalar plain_text(const Value& value) {
  return value.kind == ValueKind::boolean ? json_of(value) : scalar(value);
}

/// Returns true if two lists or objects have the same size and keys, and `fits` accepts each pair
/// of values.
template <class Fits>
bool items_fit(const Value& expected, const Value& found, const Fits& fits) {
  if (expected.kind != found.kind || expected.items.size() != found.items.size()) return false;
  for (std::size_t at = 0; at < expected.items.size(); ++at) {
    const Value* other = expected.keys.empty() ? &found.items[at] : found.find(expected.keys[at]);
    if (other == nullptr || !fits(expected.items[at], *other)) return false;
  }
  return true;
}

// The recursion is at most as deep as the file is nested: kDepthMax.
bool is_equal(const Value& expected, const Value& found) {
  if (found.kind == ValueKind::text && expected.keys == std::vector<std::string>{"hex"}) {
    return expected.items.front().kind == ValueKind::text && scalar(expected) == found.text;
  }
  if (has_items(expected)) return items_fit(expected, found, is_equal);
  return !has_items(found) && plain_text(expected) == plain_text(found);
}

Value value_of_reply(const wire::RespValue& reply) {
  using Reply = wire::RespValue::Kind;
  Value value;
  value.kind = ValueKind::text;
  if (reply.kind == Reply::null) value.kind = ValueKind::null;
  if (reply.kind == Reply::integer) value.kind = ValueKind::integer;
  if (reply.kind == Reply::array) value.kind = ValueKind::list;
  value.integer = reply.integer;
  value.text = reply.text;
  for (const wire::RespValue& item : reply.items) value.items.push_back(value_of_reply(item));
  return value;
}

/// Converts a reply of alternating field names and values to an object. Returns others unchanged.
Value as_struct(const Value& list) {
  if (list.kind != ValueKind::list || list.items.size() % 2 != 0) return list;
  Value object;
  object.kind = ValueKind::object;
  for (std::size_t at = 0; at < list.items.size(); at += 2) {
    if (list.items[at].kind != ValueKind::text) return list;
    object.keys.push_back(list.items[at].text);
    object.items.push_back(list.items[at + 1]);
  }
  return object;
}

/// Recursively compares a reply from a user-defined state machine with `expected`.
bool typed_reply_matches(const Value& expected, const Value& found) {
  if (found.kind == ValueKind::text) return encoded_field_matches(expected, found.text);
  if (has_items(found)) return items_fit(expected, found, typed_reply_matches);
  if (expected.kind == ValueKind::boolean && found.kind == ValueKind::integer) {
    return found.integer == (expected.boolean ? 1 : 0);
  }
  return is_equal(expected, found);
}

}  // namespace

bool encoded_field_matches(const Value& expected, std::string_view word) {
  if (!has_items(expected)) return plain_text(expected).value_or("null") == word;
  const auto found = parse_json(word);
  return found && is_equal(expected, *found);
}

std::optional<std::string> reply_mismatch(const Value& expected, std::string_view resp,
                                          bool of_type) {
  wire::ReplyParser parser;
  if (parser.parse(as_bytes(resp)) != wire::ReplyParser::Status::reply) {
    return "with a list that is too long to be compared";
  }
  Value found = value_of_reply(parser.reply());
  if (expected.kind == ValueKind::object) found = as_struct(found);
  if (found.kind == ValueKind::list && !has_items(expected)) {
    // An expected number matches a list reply of that length.
    if (plain_text(expected) == fmt::format("{}", found.items.size())) return std::nullopt;
  }
  // At the top level, null matches only a nil reply, not the string "null".
  const bool has_words = of_type && expected.kind != ValueKind::null;
  if (has_words ? typed_reply_matches(expected, found) : is_equal(expected, found)) {
    return std::nullopt;
  }
  return print(found);
}

std::string print(const Value& value) {
  if (has_items(value)) return json_of(value);
  const Scalar text = plain_text(value);
  return text ? json_text(*text) : "nil";
}

}  // namespace snowflk::sim::scenario
