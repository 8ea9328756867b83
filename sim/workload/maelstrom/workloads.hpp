// All of Maelstrom's workloads except lin-kv, which is that of a store.
#pragma once

#include <array>

#include "sim/workload/maelstrom/spec.hpp"

namespace snowflk::sim::maelstrom {

// Each folder defines its own.
extern const WorkloadSpec kEcho;
extern const WorkloadSpec kUniqueIds;
extern const WorkloadSpec kBroadcast;
extern const WorkloadSpec kGSet;
extern const WorkloadSpec kGCounter;
extern const WorkloadSpec kPnCounter;
extern const WorkloadSpec kKafka;
extern const WorkloadSpec kTxnRwRegister;
extern const WorkloadSpec kTxnListAppend;

inline constexpr std::array kWorkloads{&kEcho,  &kUniqueIds,     &kBroadcast,
                                       &kGSet,  &kGCounter,      &kPnCounter,
                                       &kKafka, &kTxnRwRegister, &kTxnListAppend};

/// Null if there is none.
inline const WorkloadSpec* find_workload(std::string_view name) {
  const auto* const found = std::ranges::find(kWorkloads, name, &WorkloadSpec::name);
  return found == kWorkloads.end() ? nullptr : *found;
}

}  // namespace snowflk::sim::maelstrom
