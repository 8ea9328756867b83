#include "sim/scenario/syntax/values.hpp"

#include <algorithm>
#include <charconv>
#include <numeric>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/assert.hpp"
#include "core/base/quantity.hpp"
#include "core/trace/json.hpp"
#include "sim/base/text/json_bytes.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/scenario/syntax/reference.hpp"

namespace snowflk::sim::scenario {

std::string print(const NodeRef& node) {
  if (node.number != 0 && shown_number(NodeId{node.number}) == 0) return "n0";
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

namespace {

constexpr Duration kScenarioDurationMax = seconds(3600) * 10'000;

std::optional<u64> parse_digits(std::string_view text) {
  u64 value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

std::optional<Ratio> reduced_ratio(u64 numerator, u64 denominator) {
  if (denominator == 0 || numerator > denominator) return std::nullopt;
  const u64 divisor = std::gcd(numerator, denominator);
  return Ratio{.numerator = numerator / divisor, .denominator = denominator / divisor};
}

}  // namespace

std::optional<Duration> parse_duration(std::string_view text) {
  return snowflk::parse_duration(text, kScenarioDurationMax);
}

std::optional<Ratio> parse_ratio(std::string_view text) {
  if (const auto slash = text.find('/'); slash != std::string_view::npos) {
    const auto numerator = parse_digits(text.substr(0, slash));
    const auto denominator = parse_digits(text.substr(slash + 1));
    if (!numerator || !denominator) return std::nullopt;
    return reduced_ratio(*numerator, *denominator);
  }
  const bool percent = text.ends_with('%');
  if (percent) text.remove_suffix(1);
  const auto decimal = parse_decimal(text);
  if (!decimal) return std::nullopt;
  const u64 scale = percent ? 100 : 1;
  if (decimal->denominator > UINT64_MAX / scale) return std::nullopt;
  return reduced_ratio(decimal->numerator, decimal->denominator * scale);
}

namespace {

constexpr i64 kPaddedBytesMax = 256L << 20;  // total size of a file's padded strings

// The recursion is at most as deep as the file is nested: kDepthMax.
std::optional<ParseError> expand_padded_recursively(Value& value, i64& bytes_left) {
  const Value* const size = value.find("padded_to");
  const Value* const start = value.find("text");
  if (size == nullptr || start == nullptr || value.items.size() != 2) {
    for (Value& item : value.items) {
      if (auto failure = expand_padded_recursively(item, bytes_left)) return failure;
    }
    return std::nullopt;
  }
  if (start->kind != ValueKind::text || size->kind != ValueKind::integer ||
      size->integer < std::ssize(start->text) || std::cmp_greater(size->integer, kFileBytesMax)) {
    return ParseError{
        value.line,
        {},
        R"("text" must be a string, and "padded_to" a size from its length to 4 MiB)"};
  }
  bytes_left -= size->integer;
  if (bytes_left < 0) {
    return ParseError{value.line,
                      {},
                      fmt::format("the strings expanded by \"padded_to\" total more than {} bytes",
                                  kPaddedBytesMax)};
  }
  Value expanded = *start;
  expanded.text.resize(static_cast<std::size_t>(size->integer), '.');
  value = std::move(expanded);
  return std::nullopt;
}

}  // namespace

std::optional<ParseError> expand_padded_strings(Value& file) {
  i64 bytes_left = kPaddedBytesMax;
  return expand_padded_recursively(file, bytes_left);
}

void append_padded_json(std::string_view word, std::string& out) {
  constexpr std::size_t kPaddingDotsMin = 32;
  const std::string_view start = word.substr(0, word.find_last_not_of('.') + 1);
  if (word.size() - start.size() < kPaddingDotsMin || !is_utf8(start)) {
    append_bytes_as_json(word, out);
    return;
  }
  out += R"({"text": )";
  append_bytes_as_json(start, out);
  out += fmt::format(R"(, "padded_to": {}}})", word.size());
}

}  // namespace snowflk::sim::scenario
