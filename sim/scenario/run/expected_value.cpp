#include "sim/scenario/run/expected_value.hpp"

#include <fmt/format.h>

#include "core/wire/resp_reply.hpp"
#include "sim/scenario/syntax/values.hpp"

namespace snowflk::sim::scenario {
namespace {

bool is_container(const Value& value) {
  return value.kind == ValueKind::list || value.kind == ValueKind::object;
}

/// Converts a scalar JSON value to a string, or null to nullopt. REQUIRES: !is_container(value).
Scalar scalar_text(const Value& value) {
  return value.kind == ValueKind::boolean ? json_of(value) : scalar(value);
}

/// Returns true if two lists or objects have the same size and keys, and `matches` accepts each
/// pair of values.
template <class Matcher>
bool items_match(const Value& expected, const Value& actual, const Matcher& matches) {
  if (expected.kind != actual.kind || expected.items.size() != actual.items.size()) return false;
  for (std::size_t at = 0; at < expected.items.size(); ++at) {
    const Value* other = expected.keys.empty() ? &actual.items[at] : actual.find(expected.keys[at]);
    if (other == nullptr || !matches(expected.items[at], *other)) return false;
  }
  return true;
}

// The recursion is at most as deep as the file is nested: kDepthMax.
bool is_equal(const Value& expected, const Value& actual) {
  if (actual.kind == ValueKind::text && expected.keys == std::vector<std::string>{"hex"}) {
    return expected.items.front().kind == ValueKind::text && scalar(expected) == actual.text;
  }
  if (is_container(expected)) return items_match(expected, actual, is_equal);
  return !is_container(actual) && scalar_text(expected) == scalar_text(actual);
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
Value pairs_to_object(const Value& list) {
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
bool typed_reply_matches(const Value& expected, const Value& actual) {
  if (actual.kind == ValueKind::text) return encoded_field_matches(expected, actual.text);
  if (is_container(actual)) return items_match(expected, actual, typed_reply_matches);
  if (expected.kind == ValueKind::boolean && actual.kind == ValueKind::integer) {
    return actual.integer == (expected.boolean ? 1 : 0);
  }
  return is_equal(expected, actual);
}

}  // namespace

bool encoded_field_matches(const Value& expected, std::string_view word) {
  if (!is_container(expected)) return scalar_text(expected).value_or("null") == word;
  const auto actual = parse_json(word);
  return actual && is_equal(expected, *actual);
}

std::optional<std::string> reply_mismatch(const Value& expected, std::string_view resp,
                                          bool is_user_type) {
  wire::ReplyParser parser;
  if (parser.parse(as_bytes(resp)) != wire::ReplyParser::Status::reply) {
    return "with a list that is too long to be compared";
  }
  Value actual = value_of_reply(parser.reply());
  if (expected.kind == ValueKind::object) actual = pairs_to_object(actual);
  if (actual.kind == ValueKind::list && !is_container(expected)) {
    // An expected number matches a list reply of that length.
    if (scalar_text(expected) == fmt::format("{}", actual.items.size())) return std::nullopt;
  }
  // At the top level, null matches only a nil reply, not the string "null".
  const bool has_encoded_fields = is_user_type && expected.kind != ValueKind::null;
  if (has_encoded_fields ? typed_reply_matches(expected, actual) : is_equal(expected, actual)) {
    return std::nullopt;
  }
  return print(actual);
}

std::string print(const Value& value) {
  if (is_container(value)) return json_of(value);
  const Scalar text = scalar_text(value);
  return text ? json_text(*text) : "nil";
}

}  // namespace snowflk::sim::scenario
