#include "tools/cli/run/pack_run.hpp"

#include <concepts>
#include <tuple>
#include <type_traits>

#include "core/base/assert.hpp"

namespace snowflk::tools {
namespace {

template <class T, class Struct>
concept Is = std::same_as<std::remove_const_t<T>, Struct>;

// The members of each struct that cannot be copied as plain bytes. If a member is added to such a
// struct, this does not compile until the member is named here.

template <Is<sim::Violation> T>
auto members_of(T& violation) {
  auto& [property, kind, sentence, rule] = violation;
  return std::tie(property, kind, sentence, rule);
}

template <Is<sim::scenario::LedgerCounts> T>
auto members_of(T& counts) {
  auto& [pairs, marks] = counts;
  return std::tie(pairs, marks);
}

template <Is<sim::scenario::RunResult> T>
auto members_of(T& result) {
  auto& [seed, violation, excuse, missed, search_was_cut, events, end, digest, state, faults,
         steps_done, steps_passed_over, steps_began, picked] = result;
  return std::tie(seed, violation, excuse, missed, search_was_cut, events, end, digest, state,
                  faults, steps_done, steps_passed_over, steps_began, picked);
}

template <Is<Finished> T>
auto members_of(T& run) {
  auto& [result, wall_ns, twice, other_digest, copies_differ, crash, ledger, failure_file, page,
         repeated_by] = run;
  return std::tie(result, wall_ns, twice, other_digest, copies_differ, crash, ledger, failure_file,
                  page, repeated_by);
}

template <class T>
concept Optional = requires(const T& value) { value.has_value(); };
template <class T>
concept List = requires(T& value) { value.resize(value.size()); };  // strings and vectors

template <class T>
void pack_value(const T& value, std::string& bytes) {
  if constexpr (Optional<T>) {
    pack_value(value.has_value(), bytes);
    if (value) pack_value(*value, bytes);
  } else if constexpr (List<T>) {
    pack_value(value.size(), bytes);
    for (const auto& each : value) pack_value(each, bytes);
  } else if constexpr (std::is_trivially_copyable_v<T>) {
    bytes.append(reinterpret_cast<const char*>(&value), sizeof value);
  } else {
    std::apply([&](const auto&... member) { (pack_value(member, bytes), ...); }, members_of(value));
  }
}

/// Takes `value` off the front of `bytes`.
template <class T>
void unpack_value(T& value, std::string_view& bytes) {
  if constexpr (Optional<T>) {
    bool is_there = false;
    unpack_value(is_there, bytes);
    if (is_there) unpack_value(value.emplace(), bytes);
  } else if constexpr (List<T>) {
    std::size_t size = 0;
    unpack_value(size, bytes);
    value.resize(size);
    for (auto& each : value) unpack_value(each, bytes);
  } else if constexpr (std::is_trivially_copyable_v<T>) {
    const std::size_t taken = bytes.copy(reinterpret_cast<char*>(&value), sizeof value);
    SNOWFLK_ASSERT(taken == sizeof value);
    bytes.remove_prefix(taken);
  } else {
    std::apply([&](auto&... member) { (unpack_value(member, bytes), ...); }, members_of(value));
  }
}

}  // namespace

std::string pack(const Finished& run) {
  std::string bytes;
  pack_value(run, bytes);
  return bytes;
}

Finished unpack(std::string_view bytes) {
  Finished run;
  unpack_value(run, bytes);
  SNOWFLK_ASSERT(bytes.empty());
  return run;
}

}  // namespace snowflk::tools
