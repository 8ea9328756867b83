// The System implementation for Raft-only nodes (--mode protocol). Without the storage engine,
// these simulate much faster than full nodes.
#include "sim/base/property_spec.hpp"
#include "sim/check/convergence/participants.hpp"
#include "sim/clients/command_workload.hpp"
#include "sim/systems/core_raft/core_checks.hpp"
#include "sim/systems/in_memory/in_memory_system.hpp"
#include "sim/systems/in_memory/raft_convergence.hpp"
#include "sim/systems/raft/await_quiescence.hpp"
#include "sim/systems/raft/final_reads.hpp"
#include "sim/systems/raft/final_writes.hpp"
#include "sim/systems/raft_only/raft_only_node.hpp"

namespace snowflk::sim {
namespace {

bool check_core_raft_serving(scenario::RunState& run, VirtualTime limit) {
  const WorldOptions& options = run.world.options();
  // The logs can match while election timers from before the faults were healed are still running.
  // A write or a round of heartbeats resets them.
  const bool is_quiescent =
      any_permanent_fault(run.world)
          ? await_write_and_quiescence(run, limit, false)
          : run.run_for(options.node.heartbeat_interval * 2) && await_quiescence(run, limit);
  return is_quiescent && (options.workload.clients == 0 || final_reads(run, limit));
}

class RaftOnlyNodes final : public InMemoryNodes {
 public:
  [[nodiscard]] std::unique_ptr<SimNode> make_node(const WorldOptions& options,
                                                   NodeId id) const override {
    return std::make_unique<RaftOnlyNode>(options, id);
  }
};

class RaftOnlyChecking final : public Checking {
 public:
  [[nodiscard]] std::unique_ptr<Checks> make_checks(const WorldOptions& options) const override {
    return std::make_unique<CoreRaftChecks>(options);
  }
  [[nodiscard]] bool converges(scenario::RunState& run, VirtualTime limit) const override {
    return in_memory_raft_converges(run, limit, check_core_raft_serving);
  }
};

class RaftOnlyScripts final : public InMemoryScripts {
 public:
  [[nodiscard]] std::string unsupported_key(std::string_view key) const override {
    return key == "stage" || key == "waive" ? kKeyNeedsUserCode
                                            : InMemoryScripts::unsupported_key(key);
  }

 protected:
  [[nodiscard]] std::string unsupported_command(std::span<const std::string_view> words,
                                                const AnyProtocol* /*user_code*/) const override {
    if (parse_register_call(encode_or_empty(words))) return {};
    return "a Raft-only node accepts only GET key and SET key value";
  }
};

}  // namespace

const System& raft_only_system() {
  static const System kSystem = [] {
    using enum PropertyFamily;
    System system = in_memory_defaults();
    system.nodes = instance_of<RaftOnlyNodes>();
    system.make_workload = make_command_workload<CommandMix::get_and_set>;
    system.checking = instance_of<RaftOnlyChecking>();
    system.scripts = instance_of<RaftOnlyScripts>();
    system.traits.property_families = {raft, core_raft, in_memory_raft};
    return system;
  }();
  return kSystem;
}

}  // namespace snowflk::sim
