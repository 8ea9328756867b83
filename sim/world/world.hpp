// A simulated world as one value: nodes with their disks and clocks, the links between them,
// clients and faults. Each step is one event. Equal options give equal events and digests.
//
// The world owns the order of events and their digest. Its parts own the rest, and events, faults
// and scripts act through their public functions. A copy goes on exactly as the original does, so
// copies are all that it takes to fork a run or to go back in time.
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
#include "sim/clients/clients.hpp"
#include "sim/world/driver.hpp"
#include "sim/world/healing.hpp"
#include "sim/world/links/links.hpp"
#include "sim/world/nodes/lives.hpp"
#include "sim/world/nodes/membership.hpp"
#include "sim/world/plan/aim.hpp"
#include "sim/world/plan/faults.hpp"
#include "sim/world/plan/ongoing_faults.hpp"

namespace snowflk::sim {

/// Recorded inputs of a real node, which replace the simulated ones.
struct Replay {
  /// Handles EventKind::recorded. False: the node has stopped.
  std::function<bool(World&, const Pending&, StepRecord&)> step;
  /// If a node's number is above kNodesMax, the world has a host only for the recorded node, and
  /// these are all nodes that the recording shows, ascending. Otherwise it is empty.
  std::vector<NodeId> numbers;
};

class World {
 public:
  /// All nodes boot at time 0. REQUIRES: !invalid(options).
  explicit World(const WorldOptions& options);
  // These are large, so they are compiled only in world_copies.cpp.
  World(const World& other);
  World(World&& other) noexcept;
  World& operator=(const World& other);
  World& operator=(World&& other) noexcept;
  ~World();

  // ---- Time goes on --------------------------------------------------------------------------

  /// The next event, if it is due by `limit`; otherwise nothing, and now() is `limit`. The record
  /// borrows from the world until the next non-const call. A quiet world with random faults needs
  /// a limit, because it draws faults for ever, and some of them make no event.
  std::optional<StepRecord> step(VirtualTime limit = kEndOfTime);
  /// The next event that a script ordered, if one is left. No time passes.
  std::optional<StepRecord> step_ordered();
  /// What the checks see of the last record. REQUIRES: record.stepped.
  [[nodiscard]] StepView view(const StepRecord& record) const;
  /// Begins the second phase of a run: faults stop, and what they broke is mended, except at nodes
  /// that are left out.
  void heal() { healing_.begin(*this); }
  /// Later events are not added to the digest. That saves time in a copy that a check tries out.
  void end_digest() { keeps_digest_ = false; }
  /// Later draws come from other streams; scheduled events stay. For copies of one world, equal
  /// numbers give equal futures.
  void fork(u64 number);
  /// From now until the healing, or for as many steps as `options` says, priorities decide which
  /// event is next.
  void prioritize(const PriorityOptions& options) {
    schedule_.set_priorities(Priorities{options_.seed, options_.nodes, options});
  }

  // ---- What can be seen ----------------------------------------------------------------------

  [[nodiscard]] const WorldOptions& options() const { return options_; }
  [[nodiscard]] const System& system() const { return *options_.system; }
  [[nodiscard]] bool copies_cheaply() const { return system().copies_cheaply(options_); }
  [[nodiscard]] VirtualTime now() const { return schedule_.now(); }
  [[nodiscard]] u32 size() const { return options_.nodes; }
  /// The ids of all nodes, ascending.
  [[nodiscard]] std::vector<NodeId> nodes() const;
  /// The Raft of a node as it is, or last was. Nothing while it takes no part.
  [[nodiscard]] std::optional<RaftView> raft(NodeId id) const { return host(id).node->view(); }
  [[nodiscard]] bool is_up(NodeId id) const { return host(id).running; }
  [[nodiscard]] bool is_paused(NodeId id) const { return host(id).paused; }
  /// Whether a stream between the two can come up.
  [[nodiscard]] bool can_connect(NodeId a, NodeId b) const {
    return system().uses_streams() && host(a).can_connect(host(b));
  }
  [[nodiscard]] bool is_left_out(NodeId id) const { return host(id).lasting != LastingFault::none; }
  [[nodiscard]] const Host& host(NodeId id) const {
    return id.value - 1 < size() ? lives_.hosts()[id.value - 1] : recorded_host(id);
  }
  [[nodiscard]] const Replay& replay() const { return replay_; }
  /// The leader of the latest term among the nodes that are up; nobody: there is none.
  [[nodiscard]] NodeId leader() const;
  /// The latest configuration that a node has known to be committed.
  [[nodiscard]] const raft::Configuration& members() const { return membership_.members(); }
  /// A copy, so that the world may go on while a loop runs over it.
  [[nodiscard]] std::vector<NodeId> member_ids() const { return members().ids(); }
  /// See Membership::is_majority().
  [[nodiscard]] bool is_majority(u32 nodes) const {
    return membership_.is_majority(nodes, lives_.hosts());
  }
  [[nodiscard]] const History& history() const { return clients_.history(); }
  /// No message, request, disk operation or start of a node is under way; only time brings the next
  /// event. What a script holds does not count.
  [[nodiscard]] bool idle() const;
  /// When the next event is due; kEndOfTime: none is scheduled.
  [[nodiscard]] VirtualTime next_event() const {
    return schedule_.empty() ? kEndOfTime : schedule_.next().at;
  }
  [[nodiscard]] bool healed() const { return healing_.has_begun(); }
  [[nodiscard]] const WorldCounters& counters() const { return counters_; }
  /// Of all inputs and effects so far.
  [[nodiscard]] Digest digest() const { return digest_.finished(); }
  /// The first violation that only a driver can see: a user's Raft broke a rule of
  /// snowflk/protocol.hpp, or a replay differs from its journal.
  [[nodiscard]] const std::optional<Violation>& violation() const { return violation_; }

  // ---- The workload --------------------------------------------------------------------------

  /// Clients begin at most `operations` more.
  void limit_operations(u32 operations) { clients_.limit(operations); }
  /// Each key is read once more. Clients think so briefly that this ends `within` that time.
  void begin_final_reads(Duration within) { clients_.begin_final_reads(within, schedule_); }
  void hurry_clients(Duration think_mean) { clients_.hurry(think_mean, schedule_); }

  // ---- The parts -----------------------------------------------------------------------------

  [[nodiscard]] const Schedule& schedule() const { return schedule_; }
  [[nodiscard]] Schedule& schedule() { return schedule_; }
  [[nodiscard]] const Lives& lives() const { return lives_; }
  [[nodiscard]] Lives& lives() { return lives_; }
  [[nodiscard]] const Membership& membership() const { return membership_; }
  [[nodiscard]] Membership& membership() { return membership_; }
  [[nodiscard]] const Links& links() const { return links_; }
  [[nodiscard]] Links& links() { return links_; }
  [[nodiscard]] const Clients& clients() const { return clients_; }
  [[nodiscard]] Clients& clients() { return clients_; }
  [[nodiscard]] const Faults& faults() const { return faults_; }
  [[nodiscard]] Faults& faults() { return faults_; }
  [[nodiscard]] Replay& replay() { return replay_; }
  [[nodiscard]] StepBuffers& buffers() { return buffers_; }
  [[nodiscard]] Aim& aim() { return aim_; }
  [[nodiscard]] OngoingFaults& ongoing() { return ongoing_; }
  [[nodiscard]] const Healing& healing() const { return healing_; }
  [[nodiscard]] Healing& healing() { return healing_; }
  [[nodiscard]] Host& host(NodeId id) { return const_cast<Host&>(std::as_const(*this).host(id)); }

  // ---- For events, faults and scripts --------------------------------------------------------

  /// The event that is happening; between events, the next one.
  [[nodiscard]] EventId current() const { return EventId{counters_.events + 1}; }
  [[nodiscard]] Present present() { return {.schedule = schedule_, .event = current()}; }
  [[nodiscard]] Surroundings surroundings() {
    return {.options = options_,
            .membership = membership_,
            .healed = healed(),
            .present = present(),
            .streams = links_.streams(),
            .clients = clients_,
            .faults = faults_,
            .counters = counters_};
  }
  /// Borrows `tap`, and so do copies of the world.
  void tap_inputs(const InputTap& tap) { buffers_.tap = &tap; }
  /// Sets violation(), unless there is one.
  void report(const Violation& violation);

 private:
  /// REQUIRES: it is the only one (Replay::numbers).
  [[nodiscard, gnu::cold]] const Host& recorded_host(NodeId id) const;
  bool take_next(VirtualTime limit, StepRecord& record);
  void add_to_digest(const StepRecord& record);

  WorldOptions options_;
  Schedule schedule_;
  Lives lives_;
  Membership membership_;
  Links links_;
  Clients clients_;
  Faults faults_;
  Aim aim_;
  OngoingFaults ongoing_;
  Healing healing_;
  WorldCounters counters_;
  std::optional<Violation> violation_;
  Digest digest_;
  bool keeps_digest_ = true;
  StepBuffers buffers_;
  Replay replay_;
  SNOWFLK_STATE(options_, schedule_, lives_, membership_, links_, clients_, faults_, aim_, ongoing_,
                healing_, counters_, violation_,
                SNOWFLK_NOT_STATE(digest_, keeps_digest_, buffers_, replay_));
};

}  // namespace snowflk::sim
