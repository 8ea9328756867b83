#include "sim/host/node/json_line.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/options.hpp"
#include "sim/base/text/exact_json.hpp"
#include "sim/base/text/printable.hpp"

namespace snowflk::host::program {
namespace {

constexpr std::size_t kExcerptBytes = 100;

[[noreturn]] void throw_invalid_json(std::string_view line, const sim::JsonError& error) {
  using Kind = sim::JsonError::Kind;
  const std::string excerpt = sim::printable(line, kExcerptBytes);
  const std::string token = sim::printable(error.token, kExcerptBytes);
  switch (error.kind) {
    case Kind::syntax: break;
    case Kind::too_deep:
      throw NodeProtocolError{
          fmt::format("writes JSON that is nested more than {} levels deep", sim::kJsonDepthMax)};
    case Kind::number_too_large:
      throw NodeProtocolError{
          fmt::format("writes the number {}, which is too large (use a string)", token)};
    case Kind::conflicting_key:
      throw NodeProtocolError{
          fmt::format(R"(writes two different values for the key "{}" in `{}`)", token, excerpt)};
  }
  if (line.starts_with('{') && error.byte > 1) {
    const std::size_t at = std::min(error.byte - 1, line.size());
    const std::size_t begin = at - std::min(at, kExcerptBytes / 2);
    throw NodeProtocolError{
        fmt::format("prints a line that is not a JSON object from byte {} on, in `{}{}`{}", at + 1,
                    begin == 0 ? "" : "...", sim::printable(line.substr(begin), kExcerptBytes),
                    line.substr(at - 1).starts_with("}{") ? " (two messages share the line)" : "")};
  }
  throw NodeProtocolError{fmt::format(
      "prints `{}`, which is not a JSON object (other text belongs on standard error)", excerpt)};
}

}  // namespace

void throw_invalid_value(const Json& value, std::string_view name,
                         std::string_view expected_description) {
  throw NodeProtocolError{fmt::format("writes {} as {}, which must be {}",
                                      sim::printable(sim::dump_exact_json(value), kExcerptBytes),
                                      name, expected_description)};
}

Json parse_json_object(std::string_view line) {
  const std::size_t end = line.find('\n');
  auto object = sim::parse_exact_json(line.substr(0, end));
  if (!object) throw_invalid_json(line.substr(0, end), object.error());
  if (!object->is_object()) throw_invalid_json(line.substr(0, end), {});
  if (end != std::string_view::npos) {
    throw NodeProtocolError{fmt::format("prints `{}` as a second line{}",
                                        sim::printable(line.substr(end + 1), kExcerptBytes),
                                        kOneLinePerInputHint)};
  }
  return std::move(*object);
}

void reject_unknown_keys(const Json& object, std::initializer_list<std::string_view> keys) {
  for (auto member = object.begin(); member != object.end(); ++member) {
    if (std::ranges::count(keys, member.key()) != 0) continue;
    throw_invalid_value(member.key(), "a key", fmt::format("one of {}", fmt::join(keys, ", ")));
  }
}

const Json& expect_member(const Json& object, std::string_view key) {
  const auto found = object.find(key);
  if (found != object.end()) return *found;
  throw NodeProtocolError{fmt::format("writes {} without \"{}\"",
                                      sim::printable(sim::dump_exact_json(object), kExcerptBytes),
                                      key)};
}

u64 expect_number(const Json& value, std::string_view name, u64 max_value) {
  if (value.is_number_unsigned() && value.get<u64>() <= max_value) return value.get<u64>();
  throw_invalid_value(value, name, fmt::format("an integer from 0 to {}", max_value));
}

u32 expect_node_id(const Json& value, std::string_view name) {
  return static_cast<u32>(expect_number(value, name, sim::kNodesMax));
}

bool is_call(const Json& call, std::string_view name, std::string_view arguments) {
  if (!call.is_array() || call.empty()) throw_invalid_value(call, "a call", "[NAME, ...]");
  if (expect_string(call[0], "the name of a call") != name) return false;
  if (std::cmp_equal(call.size(), std::ranges::count(arguments, ',') + 2)) return true;
  throw_invalid_value(call, "a call", fmt::format(R"(["{}", {}])", name, arguments));
}

const std::string& expect_string(const Json& value, std::string_view name) {
  if (!value.is_string()) throw_invalid_value(value, name, "a string");
  return value.get_ref<const std::string&>();
}

const Json& expect_list(const Json& value, std::string_view name) {
  if (!value.is_array() && !value.is_null()) throw_invalid_value(value, name, "a list");
  return value;
}

bool expect_bool(const Json& value, std::string_view name) {
  if (!value.is_boolean()) throw_invalid_value(value, name, "true or false");
  return value.get<bool>();
}

std::chrono::nanoseconds expect_duration(const Json& value, std::string_view name) {
  return std::chrono::microseconds{1} * static_cast<i64>(expect_number(value, name));
}

}  // namespace snowflk::host::program
