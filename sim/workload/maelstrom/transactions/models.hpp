// The consistency models of --consistency-models, in terms of Adya's phenomena.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace snowflk::sim::maelstrom {

/// Each level also forbids what the earlier ones do.
enum class Isolation : unsigned char {
  read_uncommitted,  // G0: cycles of write dependencies
  read_committed,    // G1: aborted and intermediate reads, and cycles with read dependencies
  snapshot,          // cycles without two anti-dependencies in a row
  serializable       // all cycles
};

struct ConsistencyModel {
  std::string_view name;
  Isolation isolation;
  bool follows_real_time = false;
};

inline constexpr auto kConsistencyModels = std::to_array<ConsistencyModel>({
    {"read-uncommitted", Isolation::read_uncommitted},
    {"read-committed", Isolation::read_committed},
    {"snapshot-isolation", Isolation::snapshot},
    {"strong-snapshot-isolation", Isolation::snapshot, true},
    {"repeatable-read", Isolation::serializable},  // It differs only for predicates.
    {"serializable", Isolation::serializable},
    {"strict-serializable", Isolation::serializable, true},
    {"strong-serializable", Isolation::serializable, true},
});

/// REQUIRES: there is one.
inline const ConsistencyModel& consistency_model(std::string_view name) {
  return *std::ranges::find(kConsistencyModels, name, &ConsistencyModel::name);
}

}  // namespace snowflk::sim::maelstrom
