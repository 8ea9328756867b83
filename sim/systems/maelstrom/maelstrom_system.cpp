#include "sim/systems/maelstrom/maelstrom_system.hpp"

#include <bit>
#include <set>

#include <fmt/format.h>

#include "sim/base/property_spec.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/systems/maelstrom/maelstrom_faults.hpp"
#include "sim/systems/maelstrom/maelstrom_worlds.hpp"
#include "sim/systems/maelstrom/uncaught_error.hpp"
#include "sim/systems/user_store/store_checks.hpp"
#include "sim/systems/user_store/store_node.hpp"
#include "sim/systems/user_store/store_system.hpp"
#include "sim/systems/user_store/store_worlds.hpp"
#include "sim/workload/commands/command_workload.hpp"

namespace snowflk::sim {
namespace {

/// A node that runs a Maelstrom program. It watches the program's traffic, which is all that the
/// simulator knows about its protocol.
class MaelstromNode final : public StoreNode {
 public:
  using StoreNode::captured_output;
  using StoreNode::StoreNode;
  [[nodiscard]] std::unique_ptr<SimNode> clone() const override {
    return std::make_unique<MaelstromNode>(*this);
  }
  void lose_power(Unsynced unsynced) override { pending_crash_ = unsynced; }
  void crash(const Host& host, Unsynced unsynced, CrashTriggers& triggers) override;
  // Its timers include those of idle threads, such as the JVM's, so they say nothing.
  [[nodiscard]] Duration longest_timer() const override { return {}; }
  void step(const node::Now& now, const node::Input& input, node::Effects& effects) override;
  void after_step(World& world, const node::Effects& effects) override;
  [[nodiscard]] std::vector<std::string> describe_actions(const StepRecord& record,
                                                          bool include_all) const override;

  /// When the node last sent to several peers at once, as a leader or a candidate does.
  [[nodiscard]] VirtualTime last_broadcast() const { return last_broadcast_; }

 protected:
  void start(const InMemoryStep& step, Incarnation incarnation, u64 entropy) override;
  [[nodiscard]] std::map<std::string, std::string> other_stored_values() const override {
    return {{kSavedFilesName, files_}};
  }

 private:
  void take_files();
  void check_send_rate(World& world, const node::Effects& effects);

  std::string files_;                      // as they were at its last start
  std::optional<Unsynced> pending_crash_;  // It has crashed, and `files_` is not yet updated.
  VirtualTime last_broadcast_;
  VirtualTime window_start_;
  i64 excess_sends_ = 0;  // messages sent minus messages received, since `window_start_`
};

void MaelstromNode::take_files() {
  AnyStoreNode* const program = store_node();
  if (program == nullptr || program->is_lost()) return;
  files_ = static_cast<MaelstromProgram*>(program)->stop(*std::exchange(pending_crash_, {}));
}

void MaelstromNode::crash(const Host& host, Unsynced unsynced, CrashTriggers& triggers) {
  if (!pending_crash_) pending_crash_ = Unsynced::kept;
  take_files();
  StoreNode::crash(host, unsynced, triggers);
}

// In a copy of a world, the program may not have run at its crash. Then it must run again first.
void MaelstromNode::start(const InMemoryStep& step, Incarnation incarnation, u64 entropy) {
  if (pending_crash_) rebuild(step);
  if (pending_crash_) take_files();
  pending_crash_.reset();
  StoreNode::start(step, incarnation, entropy);
}

void MaelstromNode::step(const node::Now& now, const node::Input& input, node::Effects& effects) {
  if (std::holds_alternative<node::FrameReceived>(input)) excess_sends_ -= 1;
  StoreNode::step(now, input, effects);
}

void MaelstromNode::after_step(World& world, const node::Effects& effects) {
  StoreNode::after_step(world, effects);
  if (effects.sends.empty()) return;
  if (effects.sends.front().to != effects.sends.back().to) last_broadcast_ = world.now();
  check_send_rate(world, effects);
}

// Most wake-ups only poll, and would drown the story.
std::vector<std::string> MaelstromNode::describe_actions(const StepRecord& record,
                                                         bool include_all) const {
  const bool is_idle_wakeup = record.stepped &&
                              std::holds_alternative<DeadlineReached>(record.what) &&
                              observed().actions.size() == 1 && record.effects->sends.empty();
  return StoreNode::describe_actions(record, include_all && !is_idle_wakeup);
}

// These programs would take minutes to reach the general limit for messages in flight.
void MaelstromNode::check_send_rate(World& world, const node::Effects& effects) {
  constexpr i64 kExcessSendsMax = 5'000;
  if (world.now() - window_start_ > seconds(1)) {
    window_start_ = world.now();
    excess_sends_ = 0;
  }
  excess_sends_ += std::ssize(effects.sends);
  if (excess_sends_ <= kExcessSendsMax) return;
  Violation storm = violation_of(
      "message_storm",
      fmt::format("node {} floods the network with {}: within a second, it has sent over {} "
                  "messages more than it has received (at {})",
                  shown_number(options().self), frame_name(effects.sends[0].frame), kExcessSendsMax,
                  text_of(Instant{world.now().value})));
  storm.details = format_stderr_tail(captured_output());
  world.report(storm);
}

// Nodes that use the disk restart by default, so only an explicit --no-faults can prevent that.
constexpr DiskWarnings kMaelstromDiskWarnings{
    .no_restarts = nullptr,
    .no_disk =
        "the nodes restart, but acknowledge writes without ever syncing a file or using the disk "
        "service, so they lose their state; do either, or remove `restarts` from --faults"};

class MaelstromChecks final : public StoreChecks {
 public:
  explicit MaelstromChecks(const WorldOptions& options)
      : StoreChecks(options, kMaelstromDiskWarnings) {}
  [[nodiscard]] std::unique_ptr<Checks> clone() const override {
    return std::make_unique<MaelstromChecks>(*this);
  }

 protected:
  void check_step(const World& world, const StepView& view) override {
    StoreChecks::check_step(world, view);
    const std::string& output = world.host(view.node).node->as<MaelstromNode>().captured_output();
    const auto error = find_uncaught_error(output);
    if (error.empty()) return;
    Violation violation =
        violation_of("no_exception",
                     fmt::format("an uncaught error ended a thread or task of node {}: {} (at {})",
                                 shown_number(view.node), error[0], text_of(view.at)));
    violation.details = format_stderr_tail(output);
    record_finding(std::move(violation));
  }
};

void add_thread_states(const World& world, Violation& violation) {
  std::string text;
  for (const Host& host : world.supervisor().hosts()) {
    for (const std::string& line : printable_lines(host.node->as<StoreNode>().describe_threads())) {
      text += fmt::format("  n{}: {}\n", shown_number(host.id), line);
      // The refusals that the sentence counts were then the simulator's own.
      if (line.starts_with(kNoInitReply)) {
        violation.sentence = fmt::format("node {} {}", shown_number(host.id), line);
      }
    }
  }
  if (!text.empty()) violation.details += "the threads at the end:\n" + text;
}

class MaelstromNodes final : public StoreNodes {
 public:
  [[nodiscard]] std::unique_ptr<SimNode> make_node(const WorldOptions& options,
                                                   NodeId id) const override {
    return std::make_unique<MaelstromNode>(options, id);
  }
  [[nodiscard]] std::optional<std::string> user_code_error(const AnyProtocol& code) const override {
    return invalid(fault_model_of(code));
  }
  [[nodiscard]] const AnyProtocol* with_named_faults(const AnyProtocol* code,
                                                     std::string_view names) const override {
    return with_maelstrom_faults(*code, names);
  }
};

class MaelstromWorlds final : public StoreWorlds {
 public:
  // A scenario's clocks drift by default, but that needs --faults drift.
  void restrict_options(WorldOptions& options) const override {
    StoreWorlds::restrict_options(options);
    if (fault_model_of(options).drift_ppm == 0) options.clock.drift_ppm_max = 0;
  }
  // Few of these programs are written for one or two nodes, and each node costs a process.
  void complete_scope(Scope& scope) const override {
    if (scope.limits_cluster_size()) return;
    scope.nodes_min = 3;
    scope.nodes_max = 5;
  }
  void adapt_generated_options(WorldOptions& options, const AnyProtocol* user_code) const override {
    options = swarm::adapt_world_to_store(options, *user_code, {7, 8});
  }
  void apply_profile(u32 number, WorldOptions& options) const override {
    swarm::apply_maelstrom_profile(number, options);
  }
};

class MaelstromFaults final : public StoreFaults {
 public:
  void limit_to_fault_model(WorldOptions& options) const override {
    StoreFaults::limit_to_fault_model(options);
    options.faults.client_cut_every = Duration{0};  // It would delay requests.
  }
  // The node that replies may only have forwarded the request, so guess the leader from traffic.
  [[nodiscard]] NodeId fault_target(const World& world) const override {
    const auto last_broadcast = [](const Host& host) {
      return host.running ? host.node->as<MaelstromNode>().last_broadcast() : VirtualTime{};
    };
    const auto& hosts = world.supervisor().hosts();
    const Host& sender = *std::ranges::max_element(hosts, {}, last_broadcast);
    return last_broadcast(sender) == VirtualTime{} ? StoreFaults::fault_target(world) : sender.id;
  }
  // Most partitions isolate one node. A leader that keeps a follower is just as important.
  [[nodiscard]] bool admit_fault(const World& world, Fault& fault) const override {
    if (fault.kind == FaultClass::partition && world.size() >= 5 &&
        std::has_single_bit(fault.side)) {
      fault.side |= 1U << (mix64(static_cast<u64>(world.now().value)) % world.size());
    }
    return StoreFaults::admit_fault(world, fault);
  }
  // Crashes are on by default, so the user has asked for that with --no-faults or --nodes.
  [[nodiscard]] bool misses_crashes(const WorldOptions& /*options*/) const override {
    return false;
  }
  // The message types are not declared, so choose among those in flight.
  [[nodiscard]] std::string choose_crash_trigger(World& world, const Fault& fault) const override {
    std::set<std::string> effects{"reply", "sync"};
    const auto& messages = world.links().network().messages();
    for (const u64 slot : messages.slots_in_use()) {
      effects.emplace(frame_name(messages[slot].bytes));
    }
    const u64 choice = world.faults().target_stream(fault.kind).below(effects.size());
    return *std::next(effects.begin(), static_cast<std::ptrdiff_t>(choice));
  }
};

class MaelstromChecking final : public StoreChecking {
 public:
  [[nodiscard]] std::unique_ptr<Checks> make_checks(const WorldOptions& options) const override {
    return std::make_unique<MaelstromChecks>(options);
  }
  // A deadlock that spares some threads shows only as a lack of progress.
  [[nodiscard]] bool converges(scenario::RunState& run, VirtualTime limit) const override {
    if (StoreChecking::converges(run, limit)) return true;
    if (run.violation && run.violation->property == "convergence") {
      add_thread_states(run.world, *run.violation);
    }
    return false;
  }
  [[nodiscard]] std::string violation_notes(const Violation& violation) const override {
    if (violation.property == "determinism") {
      return violation.details +
             "note: With --maelstrom, clocks and random numbers are under control. The simulator "
             "does not control real files that change between runs, the processor's random "
             "numbers, or loops that count while they wait.\n";
    }
    if (violation.property == "interface") {
      return violation.details +
             "the rule: A node follows Maelstrom's protocol (docs/test/YOUR_SYSTEM.md).\n";
    }
    if (violation.property == "message_storm") return violation.details;
    if (violation.property != "convergence") return StoreChecking::violation_notes(violation);
    return violation.details +
           "the rule: After the faults stop, the nodes serve the read, write and cas requests of "
           "lin-kv, the only Maelstrom workload that snowflk runs.\n";
  }
};

}  // namespace

const System& maelstrom_system() {
  static const System kSystem = [] {
    System system = user_store_system();
    system.nodes = instance_of<MaelstromNodes>();
    system.make_workload = make_command_workload<CommandMix::integer_registers>;
    system.checking = instance_of<MaelstromChecking>();
    system.worlds = instance_of<MaelstromWorlds>();
    system.faults = instance_of<MaelstromFaults>();
    SystemTraits& traits = system.traits;
    traits.ignored_options.insert(traits.ignored_options.end(), {"election", "heartbeat"});
    traits.starts_clocks_at_zero = traits.needs_integers = true;
    // Without latency, a script can repeat a run's requests at their exact times.
    traits.has_client_latency = false;
    traits.bisect_caveat = {};
    traits.replay_caveat =
        "note: A program also needs the same libraries and environment variables, such as "
        "RUST_BACKTRACE or PYTHONUNBUFFERED.\n";
    system.tuning.has_expensive_runs = true;
    system.tuning.shrinks_by_random_edits = false;
    return system;
  }();
  return kSystem;
}

}  // namespace snowflk::sim
