// A world is a complete simulated cluster: nodes with their disks and clocks, the network, clients
// and faults. It is a single-threaded discrete-event simulation in which each step runs one event.
// Equal options produce identical events and digests.
//
// `World` owns the event order and the digest; its components own all other state. It has value
// semantics: a copy behaves exactly like the original, so forking a run or rewinding it needs only
// a copy. Not thread-safe.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/hash.hpp"
#include "core/base/state.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/base/step_view.hpp"
#include "sim/base/system.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/base/violation.hpp"
#include "sim/engine/clients/clients.hpp"
#include "sim/engine/network/links.hpp"
#include "sim/engine/nodes/membership.hpp"
#include "sim/engine/nodes/supervisor.hpp"
#include "sim/engine/plan/fault_targeter.hpp"
#include "sim/engine/plan/faults.hpp"
#include "sim/engine/plan/ongoing_faults.hpp"
#include "sim/engine/world/cosimulation.hpp"
#include "sim/engine/world/driver.hpp"
#include "sim/engine/world/healing.hpp"

namespace snowflk::sim {

/// Recorded inputs of a real node, which replace the simulated ones.
struct Replay {
  /// Handles EventKind::recorded. Returns false if the node has stopped.
  std::function<bool(World&, const ScheduledEvent&, StepRecord&)> step;
  /// The ids of all nodes in the journal, ascending. Set only if an id exceeds kNodesMax, in which
  /// case the world has a host only for the recorded node.
  std::vector<NodeId> numbers;
};

class World {
 public:
  /// All nodes boot at time 0. REQUIRES: !invalid(options).
  explicit World(const WorldOptions& options);
  // Defined in world_copies.cpp, because the generated code is large.
  World(const World& other);
  World(World&& other) noexcept;
  World& operator=(const World& other);
  World& operator=(World&& other) noexcept;
  ~World();

  // ---- Stepping ------------------------------------------------------------------------------

  /// Starts the clients and the random faults. See SystemTraits::has_set_up_phase.
  void begin();
  /// Runs the next event that is due by `limit`. If there is none, advances `now()` to `limit` and
  /// returns nullopt. The record is valid until the next non-const call. Always pass a limit if
  /// random faults are enabled: an idle world could otherwise loop forever on no-op faults.
  std::optional<StepRecord> step(VirtualTime limit = kEndOfTime);
  /// Runs the next immediate event requested by a script, if any. Does not advance time.
  std::optional<StepRecord> step_scripted();
  /// Builds the checkers' view of the latest step. REQUIRES: record.stepped.
  [[nodiscard]] StepView view(const StepRecord& record) const;
  /// Ends the fault phase: stops injecting faults and heals all that are not permanent.
  void heal() { healing_.begin(*this); }
  /// Stops updating the digest, which speeds up throwaway copies used by checkers.
  void disable_digest() { keeps_digest_ = false; }
  /// Reseeds the random streams; scheduled events are kept. Copies of a world that are forked with
  /// the same number behave identically.
  void fork(u64 number);
  /// Enables PCT (random priority) scheduling for `options.steps` steps, or until faults are
  /// healed.
  void prioritize(const PriorityOptions& options) {
    schedule_.set_priorities(Priorities{options_.seed, options_.nodes, options});
  }

  // ---- Observers -----------------------------------------------------------------------------

  [[nodiscard]] const WorldOptions& options() const { return options_; }
  [[nodiscard]] const System& system() const { return *options_.system; }
  [[nodiscard]] bool copies_cheaply() const { return sim::copies_cheaply(options_.user_code); }
  [[nodiscard]] VirtualTime now() const { return schedule_.now(); }
  [[nodiscard]] u32 size() const { return options_.nodes; }
  /// The ids of all nodes, ascending.
  [[nodiscard]] std::vector<NodeId> nodes() const;
  /// The node's current or last Raft state, or nullopt while it is not participating in Raft.
  [[nodiscard]] std::optional<RaftView> raft(NodeId id) const { return host(id).replica().view(); }
  [[nodiscard]] bool is_up(NodeId id) const { return host(id).running; }
  [[nodiscard]] bool is_paused(NodeId id) const { return host(id).paused; }
  /// Whether `a` and `b` can establish a connection.
  [[nodiscard]] bool can_connect(NodeId a, NodeId b) const {
    return system().traits.uses_peer_connections && host(a).can_connect(host(b));
  }
  [[nodiscard]] bool has_permanent_fault(NodeId id) const {
    return host(id).permanent_fault != PermanentFault::none;
  }
  [[nodiscard]] const Host& host(NodeId id) const {
    return id.value - 1 < size() ? supervisor_.hosts()[id.value - 1] : recorded_host(id);
  }
  [[nodiscard]] const Replay& replay() const { return replay_; }
  /// The running leader with the highest term, or an unset id if there is none.
  [[nodiscard]] NodeId leader() const;
  /// The latest configuration that a node has known to be committed.
  [[nodiscard]] const raft::Configuration& members() const { return membership_.members(); }
  /// Returns a copy, so that the caller can step the world while iterating.
  [[nodiscard]] std::vector<NodeId> member_ids() const { return members().ids(); }
  /// See Membership::is_majority().
  [[nodiscard]] bool is_majority(u32 nodes) const {
    return membership_.is_majority(nodes, supervisor_.hosts());
  }
  [[nodiscard]] const History& history() const { return clients_.history(); }
  /// Whether no message, request, disk operation or boot is in flight, so that only timers remain.
  /// Ignores anything held by a script.
  [[nodiscard]] bool idle() const;
  /// The time of the next event, or kEndOfTime if none is scheduled.
  [[nodiscard]] VirtualTime next_event() const {
    return schedule_.empty() ? kEndOfTime : schedule_.next().at;
  }
  [[nodiscard]] bool has_begun() const { return began_at_ != kEndOfTime; }
  /// When the fault phase ends, unless a script lasts longer. REQUIRES: has_begun().
  [[nodiscard]] VirtualTime fault_phase_end() const { return began_at_ + options_.chaos; }
  [[nodiscard]] bool healed() const { return healing_.has_begun(); }
  [[nodiscard]] const WorldCounters& counters() const { return counters_; }
  /// A hash of all inputs and effects so far.
  [[nodiscard]] Digest digest() const { return digest_.finished(); }
  /// The first violation that only a driver can see: a user's Raft broke a rule of
  /// snowflk/protocol.hpp, or a replay differs from its journal.
  [[nodiscard]] const std::optional<Violation>& violation() const { return violation_; }

  // ---- The workload --------------------------------------------------------------------------

  /// Limits the number of operations that clients may still start.
  void limit_operations(u32 operations) { clients_.limit(operations); }
  /// Reads every key once more, shortening think times to finish in about `within` or less.
  void begin_final_reads(Duration within) { clients_.begin_final_reads(within, schedule_); }
  void cap_client_think_time(Duration think_mean) {
    clients_.cap_think_time(think_mean, schedule_);
  }

  // ---- Components ----------------------------------------------------------------------------

  [[nodiscard]] const Schedule& schedule() const { return schedule_; }
  [[nodiscard]] Schedule& schedule() { return schedule_; }
  [[nodiscard]] const NodeSupervisor& supervisor() const { return supervisor_; }
  [[nodiscard]] NodeSupervisor& supervisor() { return supervisor_; }
  [[nodiscard]] const Membership& membership() const { return membership_; }
  [[nodiscard]] Membership& membership() { return membership_; }
  [[nodiscard]] const Links& links() const { return links_; }
  [[nodiscard]] Links& links() { return links_; }
  [[nodiscard]] const Clients& clients() const { return clients_; }
  [[nodiscard]] Clients& clients() { return clients_; }
  [[nodiscard]] const Faults& faults() const { return faults_; }
  [[nodiscard]] Faults& faults() { return faults_; }
  [[nodiscard]] const Cosimulation* cosimulation() const { return cosimulation_.get(); }
  [[nodiscard]] Cosimulation* cosimulation() { return cosimulation_.get(); }
  [[nodiscard]] Replay& replay() { return replay_; }
  [[nodiscard]] StepBuffers& buffers() { return buffers_; }
  [[nodiscard]] FaultTargeter& fault_targeter() { return fault_targeter_; }
  [[nodiscard]] OngoingFaults& ongoing() { return ongoing_faults_; }
  [[nodiscard]] const Healing& healing() const { return healing_; }
  [[nodiscard]] Healing& healing() { return healing_; }
  [[nodiscard]] Host& host(NodeId id) { return const_cast<Host&>(std::as_const(*this).host(id)); }

  // ---- For events, faults and scripts --------------------------------------------------------

  /// The id of the event being processed or, between events, of the next one.
  [[nodiscard]] EventId current() const { return EventId{counters_.events + 1}; }
  [[nodiscard]] EventContext event_context() { return {.schedule = schedule_, .event = current()}; }
  [[nodiscard]] LifecycleContext lifecycle_context() {
    return {.options = options_,
            .membership = membership_,
            .healed = healed(),
            .event_context = event_context(),
            .streams = links_.streams(),
            .clients = clients_,
            .faults = faults_,
            .counters = counters_};
  }
  /// Installs an input observer, which must outlive this world and its copies.
  void tap_inputs(const InputTap& tap) { buffers_.tap = &tap; }
  /// Records a violation. Only the first one is kept.
  void report(const Violation& violation);

 private:
  /// REQUIRES: `id` is the only host, as in a journal replay (`Replay::numbers`).
  [[nodiscard, gnu::cold]] const Host& recorded_host(NodeId id) const;
  bool has_due_event(VirtualTime limit);
  bool run_next_event(VirtualTime limit, StepRecord& record);
  void add_to_digest(const StepRecord& record);

  WorldOptions options_;
  Schedule schedule_;
  NodeSupervisor supervisor_;
  Membership membership_;
  Links links_;
  Clients clients_;
  Faults faults_;
  FaultTargeter fault_targeter_;
  OngoingFaults ongoing_faults_;
  Healing healing_;
  WorldCounters counters_;
  std::optional<Violation> violation_;
  Digest digest_;
  bool keeps_digest_ = true;
  StepBuffers buffers_;
  Replay replay_;
  Cloned<Cosimulation> cosimulation_;
  VirtualTime began_at_ = kEndOfTime;
  SNOWFLK_STATE(options_, schedule_, supervisor_, membership_, links_, clients_, faults_,
                fault_targeter_, ongoing_faults_, healing_, counters_, violation_,
                SNOWFLK_NOT_STATE(digest_, keeps_digest_, buffers_, replay_, cosimulation_,
                                  began_at_));
};

}  // namespace snowflk::sim
