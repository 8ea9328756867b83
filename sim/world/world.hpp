// A simulated world as one value: nodes with their disks and clocks, the network between them,
// clients and faults. Each step is one event. Equal options give equal events and digests.
//
// Owns the order of events and the life of nodes, and connects nodes, links, disks and clients,
// which behave by rules of their own. A copy goes on exactly as the original does, so copies
// are all that it takes to fork a run or to go back in time.
//
//   world.cpp          takes the next event to the node or client that it is for
//   world_inputs.cpp   how messages, deadlines, disks and clients reach a node
//   world_nodes.cpp    a node's life: boot, input, effects, halt, crash
//   world_faults.cpp   what faults, scripts and the healing share
//   world_healing.cpp  the healing, and the nodes that are left out of it
//   world_members.cpp  who the members are, and whether enough of them are left
//   world_copies.cpp   copies, moves and the destructor
//   world_journal.cpp  a real node whose inputs were recorded
//
// FaultInjector carries out drawn faults; ScriptControls does what a script says.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/hash.hpp"
#include "core/base/state.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/base/schedule.hpp"
#include "sim/base/step_view.hpp"
#include "sim/base/versions.hpp"
#include "sim/base/violation.hpp"
#include "sim/clients/clients.hpp"
#include "sim/network/cuts.hpp"
#include "sim/network/network.hpp"
#include "sim/network/streams.hpp"
#include "sim/world/nodes/host.hpp"
#include "sim/world/plan/aim.hpp"
#include "sim/world/plan/faults.hpp"
#include "sim/world/script/script_hooks.hpp"

namespace snowflk::sim {

namespace journal {
class Recording;
}

/// A node that the healing leaves in a fault.
struct LeftOut {
  NodeId node;
  LastingFault fault = LastingFault::down;
};

struct WorldCounters {
  u64 events = 0;  // of all kinds
  u64 inputs = 0;  // events that were an input to a node
  u64 crashes = 0;
  u64 boots = 0;
  u64 halts = 0;
  SNOWFLK_STATE(events, inputs, crashes, boots, halts);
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
  /// The cluster as the journal of one member shows it: that node repeats its steps, and the others
  /// are down. The error is a sentence.
  static std::expected<World, std::string> repeating(
      std::shared_ptr<const journal::Recording> journal);

  // ---- Time goes on --------------------------------------------------------------------------

  /// The next event, if it is due by `limit`; otherwise nothing, and now() is `limit`. The record
  /// borrows from the world until the next non-const call.
  std::optional<StepRecord> step(VirtualTime limit = kEndOfTime);
  /// The next event that a script ordered, if one is left. No time passes.
  std::optional<StepRecord> step_ordered();
  /// What the checks see of the last record. REQUIRES: record.stepped.
  [[nodiscard]] StepView view(const StepRecord& record) const;
  /// Begins the second phase of a run: faults stop, and what they broke is mended, except at nodes
  /// that are left out.
  void heal();
  /// From now on messages, requests and disk operations are fast, and have no random delay.
  void hasten();
  /// Later events are not added to the digest. That saves time in a copy that a check tries out.
  void end_digest() { keeps_digest_ = false; }
  /// Draws which nodes the healing leaves in which fault. A majority of nodes with undamaged disks
  /// always remains. None, if the options say so.
  [[nodiscard]] std::vector<LeftOut> draw_left_out();
  [[nodiscard]] bool is_left_out(NodeId id) const { return host(id).lasting != LastingFault::none; }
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
  [[nodiscard]] VirtualTime now() const { return schedule_.now(); }
  [[nodiscard]] u32 size() const { return static_cast<u32>(hosts_.size()); }
  /// The ids of all nodes, ascending.
  [[nodiscard]] std::vector<NodeId> nodes() const;
  /// As it is, or last was. REQUIRES: 1 <= id <= size(); it is a whole node.
  [[nodiscard]] const node::Node& node(NodeId id) const { return host(id).node.whole(); }
  /// The Raft of any kind of node, likewise. Nothing while it takes no part.
  [[nodiscard]] std::optional<RaftView> raft(NodeId id) const { return host(id).node.view(); }
  /// Whether the node was last started with an older version of a user's type.
  [[nodiscard]] bool runs_older_type(NodeId id) const {
    return host(id).node.options().type != options_.type;
  }
  [[nodiscard]] bool is_up(NodeId id) const { return host(id).running; }
  [[nodiscard]] bool is_paused(NodeId id) const { return host(id).paused; }
  [[nodiscard]] const Host& host(NodeId id) const {
    SNOWFLK_ASSERT(id.value - 1 < hosts_.size());
    return hosts_[id.value - 1];
  }
  /// The leader of the latest term among the nodes that are up; nobody: there is none.
  [[nodiscard]] NodeId leader() const;
  /// The latest configuration that a node has known to be committed.
  [[nodiscard]] const raft::Configuration& members() const { return members_.configuration; }
  /// A copy, so that the world may go on while a loop runs over it.
  [[nodiscard]] std::vector<NodeId> member_ids() const { return members().ids(); }
  /// The member with the next higher id, or else the first.
  [[nodiscard]] NodeId member_after(NodeId id) const;
  /// Whether these nodes (bit id - 1) are a majority of members(), and of each later configuration
  /// that one of them has in its log.
  [[nodiscard]] bool is_majority(u32 nodes) const;
  [[nodiscard]] const History& history() const { return clients_.history(); }
  [[nodiscard]] const Clients& clients() const { return clients_; }
  [[nodiscard]] const Network& network() const { return network_; }
  [[nodiscard]] const Faults& faults() const { return faults_; }
  /// No message, request, disk operation or start of a node is under way; only time brings the next
  /// event. What a script holds does not count.
  [[nodiscard]] bool idle() const;
  /// When the next event is due; kEndOfTime: none is scheduled.
  [[nodiscard]] VirtualTime next_event() const {
    return schedule_.empty() ? kEndOfTime : schedule_.next().at;
  }
  [[nodiscard]] bool healed() const { return healed_; }
  /// Whether a drawn command may have let the cluster go on to a version without some members.
  [[nodiscard]] bool may_have_given_up() const { return gave_up_; }
  [[nodiscard]] const WorldCounters& counters() const { return counters_; }
  /// Of all inputs and effects so far.
  [[nodiscard]] Digest digest() const { return digest_.finished(); }
  [[nodiscard]] const Schedule& schedule() const { return schedule_; }
  [[nodiscard]] const Streams& streams() const { return streams_; }
  /// A violation that the world itself saw: a node accepted a frame that it had to refuse, refused
  /// one that it had to accept, or closed a stream because of one that it had to ignore; or it
  /// wrote its metadata too early; or it was elected during the lease of another node; or a
  /// user's Raft broke the rules of snowflk/protocol.hpp.
  [[nodiscard]] const std::optional<Violation>& violation() const { return violation_; }

  // ---- The workload --------------------------------------------------------------------------

  /// Clients begin at most `operations` more.
  void limit_operations(u32 operations) { clients_.limit(operations); }
  /// Each key is read once more. Clients think so briefly that this ends `within` that time.
  void begin_final_reads(Duration within) { clients_.begin_final_reads(within, schedule_); }
  void hurry_clients(Duration think_mean) { clients_.hurry(think_mean, schedule_); }

  // ---- What a script holds or has ordered (sim/world/script/script_controls.hpp)
  // -------------------------------------

  [[nodiscard]] std::span<const HeldMessage> held_messages() const { return holds_.messages(); }
  [[nodiscard]] std::span<const DiskTask> disk_tasks(NodeId id, bitcask::Lane lane) const {
    return host(id).disk.tasks(lane);
  }
  /// The disk operation that waits on a held lane; null: none does.
  [[nodiscard]] const DiskTask* waiting_task(NodeId id, bitcask::Lane lane) const {
    return host(id).disk.waiting(lane);
  }
  /// Whether an operation or a read of this kind, ordered to fail, is still to come.
  [[nodiscard]] bool will_fail(NodeId id, DiskActionKind action) const {
    return host(id).disk.will_fail(action);
  }
  /// Whether the trap has not fired yet.
  [[nodiscard]] bool is_laid(const Trap& trap) const { return traps_.is_laid(trap); }
  /// A trap has fired: its crash is the next event.
  [[nodiscard]] bool has_sprung() const { return fired_.has_value(); }
  /// Whether the deadline of `id` has come by its own clock. REQUIRES: it is up.
  [[nodiscard]] bool is_due(NodeId id) const;

 private:
  friend class WorldDriver;
  friend class ScriptControls;
  friend class FaultInjector;
  friend class Coup;
  friend class Swizzle;
  friend class LostVote;
  friend class Operator;

  // world.cpp
  bool take_next(VirtualTime limit, StepRecord& record);
  bool fires(NodeId node, std::string_view effect, EventId by);
  void fire(StepRecord& record);
  static std::string_view kept_by(const Host& at, Unsynced unsynced) {
    return unsynced == Unsynced::chosen ? std::string_view{at.disk.chosen()} : std::string_view{};
  }
  bool happen(const Pending& pending, StepRecord& record);
  [[nodiscard]] bool is_void(const Pending& pending) const;
  bool defer(const Pending& pending);
  void discard(const Pending& pending);
  bool on_datagram(const Pending& pending, StepRecord& record);
  bool on_stream_message(const Pending& pending, StepRecord& record);
  bool on_stream(const Pending& pending, StepRecord& record);
  bool on_wake(const Pending& pending, StepRecord& record);
  bool on_scripted_input(const Pending& pending, StepRecord& record);
  bool on_disk_done(const Pending& pending, StepRecord& record);
  bool on_read_done(const Pending& pending, StepRecord& record);
  bool on_crash(const Pending& pending, StepRecord& record);
  bool on_client(const Pending& pending, StepRecord& record);
  bool on_request(const Pending& pending, StepRecord& record);
  // world_journal.cpp
  bool on_recorded(const Pending& pending, StepRecord& record);
  bool on_recorded_reply(const Pending& pending, StepRecord& record);
  void expect_step(u64 number);
  void add_to_digest(const StepRecord& record);

  // world_nodes.cpp
  void boot(Host& at, StepRecord& record);
  void renew_whole_node(Host& at);
  void read_directory(const Host& at);
  void watch_user_raft(const Host& at);
  void read_ids(const Host& at);
  void deliver_frame(Host& at, Message& message, StepRecord& record);
  void judge_reading(Host& at, const FrameDelivered& frame);
  void input(Host& at, const node::Input& what, StepRecord& record);
  void after_step(Host& at, StepRecord& record);
  void set_deadline(Host& at, Instant deadline);
  void end_incarnation(Host& at, CrashKind kind, Unsynced unsynced);
  void boot_later(Host& at);
  void boot_after(Host& at, Duration down);
  void put_starting_log(Host& at, const StartingLog& start);

  // world_members.cpp
  void watch_members(const Host& at);
  void judge_leases(const Host& at);
  /// The nodes that are no members, as bits.
  [[nodiscard]] u32 outsiders() const;

  // world_faults.cpp
  /// The fault ends, or goes on, after `wait`.
  void go_on_later(const OngoingFault& ongoing, Duration wait);
  void go_on_later(u64 place, Duration wait);
  void cut_for_a_while(const Fault& fault, std::span<const Cut> cuts);
  void set_links(ReleaseOrder order = ReleaseOrder::drawn);
  [[nodiscard]] LinkState link_under_cuts(NodeId from, NodeId to) const;
  void cut_clients(Host& at, bool cut);
  void resume(Host& at);
  void set_drift(Host& at, i64 ppm);
  void mend_disk(Host& at);

  // world_healing.cpp
  bool on_leave_out(const Pending& pending, StepRecord& record);
  /// See FaultOptions::spares_new_cluster.
  [[nodiscard]] bool is_spared() const;
  /// Not while it is spared, or while it is too small to do without the disks that may be damaged.
  [[nodiscard]] bool may_be_damaged() const;
  static bool keeps_clients_off(const Host& at);
  void set_disk_full(Host& at, bool full);
  void stall_disk(Host& at, VirtualTime until);
  void calm_network();
  void mend_node(Host& at, const DiskOptions& sound);

  [[nodiscard]] Host& place(NodeId id) { return const_cast<Host&>(host(id)); }
  [[nodiscard]] EventId current() const { return EventId{counters_.events + 1}; }
  [[nodiscard]] bool reach(NodeId from, NodeId to) const {
    return network_.link(from, to) == LinkState::open;
  }
  /// A stream between the two can come up. Protocol nodes have none.
  [[nodiscard]] bool can_connect(NodeId first, NodeId second) const {
    return !options_.protocol && host(first).running && host(second).running &&
           understand(host(first).version, host(second).version);
  }

  WorldOptions options_;
  Schedule schedule_;
  std::vector<Host> hosts_;  // by id - 1
  raft::Configured members_;
  Network network_;
  Streams streams_;
  Clients clients_;
  Faults faults_;
  Aim aim_;
  Cuts cuts_;
  Cuts lasting_cuts_;                  // of nodes that are left out: the healing keeps them
  std::vector<OngoingFault> ongoing_;  // by the argument of fault_goes_on; never shrinks
  Holds holds_;
  Traps traps_;
  bool healed_ = false;
  bool restarts_ = true;  // a supervisor restarts crashed nodes
  bool gave_up_ = false;  // see may_have_given_up()
  WorldCounters counters_;
  Digest digest_;
  bool keeps_digest_ = true;
  u32 may_lead_ = 0;  // with leases: the nodes that led after their last step, as bits
  std::optional<Violation> violation_;

  // Reused from step to step.
  node::Effects effects_;
  std::vector<SendNote> notes_;
  std::vector<bitcask::FoundFile> files_;
  std::vector<std::byte> ids_;
  std::vector<std::byte> forged_;
  std::optional<Trap> fired_;                          // its crash is the next event
  EventId sprung_by_;                                  // the event whose effect it waited for
  std::shared_ptr<const journal::Recording> journal_;  // null: this is a simulated cluster
  Digest repeated_;                                    // of all effects since its beginning
  SNOWFLK_STATE(options_, schedule_, hosts_, members_, network_, streams_, clients_, faults_, aim_,
                cuts_, lasting_cuts_, ongoing_, holds_, traps_, healed_, restarts_, gave_up_,
                counters_, SNOWFLK_NOT_STATE(digest_, keeps_digest_, may_lead_), violation_,
                SNOWFLK_NOT_STATE(effects_, notes_, files_, ids_, forged_), fired_, sprung_by_,
                SNOWFLK_NOT_STATE(journal_, repeated_));
};

}  // namespace snowflk::sim
