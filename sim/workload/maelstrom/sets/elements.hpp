// What the reads of a set say about each of its elements, in the terms of Jepsen's `set-full`.
#pragma once

#include <map>
#include <optional>

#include "sim/workload/maelstrom/calls.hpp"

namespace snowflk::sim::maelstrom {

struct Element {
  Call add;
  std::optional<Call> known_by{};  // the first to return: its acknowledgement or a read of it
  // By the order of invocations:
  std::optional<Call> last_read_with{};
  std::optional<Call> last_read_without{};

  /// Whether the last read lacks it, although that began when it was known.
  [[nodiscard]] bool is_lost() const;
};

struct Elements {
  std::map<i64, Element> sent;
  /// The first read that has a value which no client had sent, and that value.
  std::optional<std::pair<Call, Json>> unsent;
};
Elements trace_elements(const History& history);

/// The sorted integers in the result of a read.
std::vector<i64> elements_read(const Call& read);

/// For each element that stays, how long reads could still miss it once it was known. Sorted.
std::vector<Duration> stable_latencies(const History& history);

}  // namespace snowflk::sim::maelstrom
