// The modes that `--mode` and scenarios can name. Built-in systems are registered here.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "sim/base/options.hpp"

namespace snowflk::sim {

const System& raft_only_system();

struct SimModeSpec {
  std::string_view name;
  const System& (*system)();
  std::string_view help;
};

inline constexpr auto kSimModeSpecs = std::to_array<SimModeSpec>({
    {"lite", full_system, "small worlds, mild faults"},
    {"swarm", full_system, "all faults that a cluster must survive"},
    {"beyond", full_system, "faults beyond the fault model; checks safety only"},
    {"protocol", raft_only_system, "Raft alone, without files"},
});

/// Index into `kSimModeSpecs`. Additional modes need no enumerator and use the `protocol`
/// generator.
enum class Mode : u8 { lite, swarm, beyond, protocol };

constexpr const SimModeSpec& row_of(Mode mode) {
  return kSimModeSpecs[static_cast<std::size_t>(mode)];
}

constexpr std::string_view name_of(Mode mode) {
  return static_cast<std::size_t>(mode) < kSimModeSpecs.size() ? row_of(mode).name : "?";
}

inline constexpr auto kModeNames = [] {
  std::array<std::string_view, kSimModeSpecs.size()> names;
  std::ranges::transform(kSimModeSpecs, names.begin(), &SimModeSpec::name);
  return names;
}();

/// REQUIRES: `name` is one of kModeNames.
constexpr Mode mode_named(std::string_view name) {
  return static_cast<Mode>(std::ranges::find(kModeNames, name) - kModeNames.begin());
}

}  // namespace snowflk::sim
