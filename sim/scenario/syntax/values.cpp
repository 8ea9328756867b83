#include "sim/scenario/syntax/values.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/assert.hpp"
#include "core/trace/json.hpp"
#include "sim/base/text/json_bytes.hpp"
#include "sim/scenario/syntax/padded.hpp"
#include "sim/scenario/syntax/reference.hpp"

namespace snowflk::sim::scenario {

std::string print(const NodeRef& node) {
  return node.number != 0 || node.name.empty() ? fmt::format("{}", node.number) : node.name;
}

NodeRef node_ref(std::string_view text) {
  if (const auto number = parse_node_number(text)) return NodeRef{.number = *number, .name = {}};
  return NodeRef{.number = 0, .name = std::string{text}};
}

NodeRef node_ref(const Value& value) {
  if (value.kind == ValueKind::text) return node_ref(value.text);
  SNOWFLK_ASSERT(value.kind == ValueKind::integer);
  return NodeRef{.number = static_cast<u32>(value.integer), .name = {}};
}

Scalar scalar(const Value& value) {
  if (value.kind == ValueKind::null) return std::nullopt;
  if (value.kind == ValueKind::integer) return fmt::format("{}", value.integer);
  if (value.kind == ValueKind::object) return bytes_from_hex(value.items.front().text);
  return value.text;
}

bool bool_member(const Value& object, std::string_view key, bool default_value) {
  const Value* value = object.find(key);
  return value == nullptr ? default_value : value->boolean;
}

std::string text_member(const Value& object, std::string_view key) {
  const Value* value = object.find(key);
  return value == nullptr ? std::string{} : value->text;
}

bool has_any_key(const Value& object, std::initializer_list<std::string_view> keys) {
  return std::ranges::any_of(keys,
                             [&](std::string_view key) { return object.find(key) != nullptr; });
}

std::vector<const Value*> items_of(const Value* value) {
  std::vector<const Value*> items;
  if (value == nullptr) return items;
  if (value->kind != ValueKind::list) return {value};
  for (const Value& item : value->items) items.push_back(&item);
  return items;
}

std::vector<Bytes> byte_views(const std::vector<std::string>& words) {
  std::vector<Bytes> views;
  for (const std::string& word : words) views.push_back(as_bytes(word));
  return views;
}

std::string json_text(std::string_view text) {
  std::string out;
  is_utf8(text) ? append_bytes_as_json(text, out) : trace::append_json_string(out, as_bytes(text));
  return out;
}

std::string json_string_array(const std::vector<std::string>& texts) {
  std::vector<std::string> items;
  items.reserve(texts.size());
  for (const std::string& text : texts) append_padded_json(text, items.emplace_back());
  return fmt::format("[{}]", fmt::join(items, ", "));
}

std::string json_of(const Value& value) {
  std::vector<std::string> items;
  for (std::size_t at = 0; at < value.items.size(); ++at) {
    const std::string key = value.keys.empty() ? "" : json_text(value.keys[at]) + ": ";
    items.push_back(key + json_of(value.items[at]));
  }
  switch (value.kind) {
    case ValueKind::null: break;
    case ValueKind::boolean: return value.boolean ? "true" : "false";
    case ValueKind::integer: return fmt::format("{}", value.integer);
    case ValueKind::number: return value.text;
    case ValueKind::text: return json_text(value.text);
    case ValueKind::list: return fmt::format("[{}]", fmt::join(items, ", "));
    case ValueKind::object: return fmt::format("{{{}}}", fmt::join(items, ", "));
  }
  return "null";
}

}  // namespace snowflk::sim::scenario
