// Makes world options comparable in tests.
#pragma once

#include <string>
#include <type_traits>

#include <fmt/format.h>

#include "sim/base/modes.hpp"
#include "sim/base/options.hpp"

namespace snowflk::sim::scenario {

/// All options, one to a line. It does not use the scenario writer, so that it can test it.
inline std::string options_text(const WorldOptions& options) {
  std::string text = fmt::format(
      "seed={}\nnodes={}\nchaos={}\nconverge_within={}\nsafety_only={}\nfull_nodes={}\n",
      options.seed, options.nodes, options.chaos.value, options.converge_within.value,
      options.safety_only, options.system == &full_system());
  for (u32 id = 1; id <= options.nodes; ++id) {
    text += fmt::format("versions.{}={}\n", id, initial_version(options, NodeId{id}));
  }
  const auto add = [&]<class Member>(std::string_view field, const Member& member) {
    if constexpr (std::is_same_v<Member, Duration>) {
      text += fmt::format("{}={}\n", field, member.value);
    } else {
      text += fmt::format("{}={}\n", field, member);
    }
  };
  const auto add_all = [&](const auto&... group) { (for_each_field(group, add), ...); };
  add_all(options.network, options.disk, options.clock, options.faults, options.workload,
          options.node);
  return text;
}

}  // namespace snowflk::sim::scenario
