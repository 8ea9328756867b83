// Maelstrom's services, which all nodes share: lin-kv, seq-kv, lww-kv and lin-tso.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <optional>

#include "sim/base/random.hpp"
#include "sim/base/virtual_time.hpp"
#include "sim/workload/maelstrom/calls.hpp"

namespace snowflk::sim::maelstrom {

inline constexpr auto kServiceNames =
    std::to_array<std::string_view>({"lin-kv", "lin-tso", "lww-kv", "seq-kv"});

struct ServiceAnswer {
  Json body;  // null if the service does not know the request, which then gets no reply
  /// Set if the answer is based on an old value: what the key has by now.
  std::optional<Json> newest_value{};
};

class Services {
 public:
  ServiceAnswer handle(std::string_view service, NodeId caller, const Json& request,
                       VirtualTime now, Prng& prng);
  /// From now on, all services are linearizable.
  void stop_staleness() { may_be_stale_ = false; }

 private:
  struct Version {
    Json value;
    u64 number = 0;  // counts the writes to the store
    // For lww-kv: the replica that has it at once, and when the other one gets it.
    u64 replica = 0;
    VirtualTime replicated_at{};
  };
  struct Store {
    std::map<std::string, std::deque<Version>> versions;  // by key, the oldest first
    u64 writes = 0;
  };

  ServiceAnswer handle_linearizable(const Json& request);
  ServiceAnswer handle_sequential(NodeId caller, const Json& request, Prng& prng);
  ServiceAnswer handle_last_write_wins(Json request, VirtualTime now, Prng& prng);

  std::map<std::string, Json> linearizable_;
  Store sequential_;
  std::map<NodeId, u64> positions_;  // in seq-kv: the newest write that each caller has seen
  Store last_write_wins_;
  u64 next_timestamp_ = 0;
  bool may_be_stale_ = true;
};

}  // namespace snowflk::sim::maelstrom
