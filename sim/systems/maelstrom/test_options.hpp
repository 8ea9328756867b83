// A test in Maelstrom's terms: its workload, load, network and faults (docs/test/MAELSTROM.md).
#pragma once

#include <optional>

#include "sim/base/options.hpp"
#include "sim/workload/maelstrom/spec.hpp"

namespace snowflk::sim::maelstrom {

inline constexpr u32 kClientsMax = 64;

/// The defaults are Maelstrom's.
struct TestOptions {
  const WorkloadSpec* workload = nullptr;  // null for lin-kv
  WorkloadSettings settings;
  Duration time_limit = seconds(60);
  Duration request_interval = milliseconds(200);  // in the whole cluster
  u32 concurrency = 1;
  bool is_concurrency_per_node = true;
  Duration latency{};
  std::string latency_dist = "constant";
  bool has_partitions = false;
  bool has_power_cuts = false;  // Otherwise a restart follows a kill, which keeps all files.
  Duration nemesis_interval = seconds(10);
  u32 availability_ppm = 0;
  std::string topology = "grid";
  std::string text;  // the options that were given

  [[nodiscard]] u32 clients(u32 nodes) const {
    return concurrency * (is_concurrency_per_node ? nodes : 1);
  }
};

/// The test of this process. Unset without -w. Set it only before the first run.
inline std::optional<TestOptions>& current_test() {
  static std::optional<TestOptions> test;
  return test;
}

/// This seed is the test as Maelstrom would run it: at full length, and without delayed threads.
inline constexpr u64 kPlainSeed = 1;
inline bool is_plain_run(const WorldOptions& options) {
  return current_test() && options.seed == kPlainSeed;
}

}  // namespace snowflk::sim::maelstrom
