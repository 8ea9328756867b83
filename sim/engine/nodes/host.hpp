// A host is a simulated machine. It holds a node, running or stopped, with its disk and its clock.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/fault_kinds.hpp"
#include "sim/base/options.hpp"
#include "sim/base/time/clock.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/engine/disk/disk.hpp"
#include "sim/engine/nodes/sim_node.hpp"
#include "sim/engine/plan/crash_triggers.hpp"

namespace snowflk::sim {

/// A backup of a node's disk, with its directory id, term and last log index at that time.
struct DirectoryCopy {
  Disk disk;
  u64 id = 0;
  Term term;
  LogIndex last_index;
  SNOWFLK_STATE(disk, id, term, last_index);
};

struct Host {
  NodeId id;
  Cloned<SimNode> node;
  Clock clock;
  Disk disk;
  Prng entropy;
  u32 starts = 0;  // number of starts; identifies the current process
  // The highest protocol version that the node offers: in this process, at its next start, and at
  // any start so far or the next.
  u16 version = wire::kProtocolVersion;
  u16 next_version = wire::kProtocolVersion;
  u16 newest_version = wire::kProtocolVersion;
  bool running = false;
  bool paused = false;
  VirtualTime awake_since;          // when its process last started or was resumed
  bool auto_restart = false;        // Restart after a graceful stop or a misconfigured start.
  bool rejected_directory = false;  // The node rejected its data directory; do not restart it.
  // The simulator has undone the disk's faults, but this process may already have observed them.
  bool may_have_seen_healed_faults = false;
  bool has_started = false;  // The node has run before, so an empty directory means lost data.
  bool wiped = false;        // The data directory was erased and replaced by a new one.
  bool lost_directory_id = false;         // Both files that store the directory id were destroyed.
  bool starts_with_bootstrap = false;     // Started with --bootstrap although it has run before.
  bool starts_with_trust_state = false;   // The node's next start uses --trust-state.
  bool has_wrong_member_list = false;     // The node was started with a wrong list of members.
  bool lost_state_before_rejoin = false;  // The node lost its state and has not yet rejoined.
  bool started_on_new_directory = false;  // The latest start was the first in a new directory.
  bool rolled_back = false;  // The directory was restored from an older copy at least once.
  bool diverged = false;     // diverge() has corrupted the node's state at least once.
  std::optional<DirectoryCopy> copy = std::nullopt;
  PermanentFault permanent_fault = PermanentFault::none;
  bool disk_full = false;
  bool clients_partitioned = false;
  bool timers_held = false;                    // A script has suspended the node's timers.
  bool immediate_wakes_held = false;           // A script has also suspended immediate wake-ups.
  Instant deadline = kNever;                   // The node asked to be woken at this time.
  EventId deadline_cause;                      // the event that set `deadline`
  VirtualTime wake_at = kEndOfTime;            // The current wake-up event is due at this time.
  u64 wake_generation = 0;                     // A wake-up event with another number is stale.
  std::vector<ScheduledEvent> backlog;         // events deferred by a pause, in order
  std::vector<ScheduledEvent> client_backlog;  // events deferred by a client partition
  /// How far a script has advanced the clock while the node had promised not to vote.
  Duration skipped_promise_time = {};
  /// The expiry of that promise. Later promises get no credit for the skipped time.
  std::optional<Instant> skipped_promise_end = {};

  [[nodiscard]] const ReplicaState& replica() const { return node->replica(); }
  [[nodiscard]] const NodeDescription& description() const { return node->description(); }
  /// Called when the node emits node::Started.
  void on_started() {
    has_started = true;
    started_on_new_directory = std::exchange(lost_state_before_rejoin, false);
  }
  void set_next_version(u16 next) {
    next_version = next;
    newest_version = std::max(newest_version, next);
  }
  /// Whether this host and `other` can establish a connection.
  [[nodiscard]] bool can_connect(const Host& other) const { return running && other.running; }
  /// Schedules an immediate crash, after any immediate events that are already queued.
  void schedule_crash(const ScheduledCrash& crash, Schedule& schedule) const;

  /// Whether the node's data directory may differ from the one that the cluster has on record.
  [[nodiscard]] bool may_have_other_directory() const {
    return wiped || lost_directory_id || rolled_back;
  }
  /// Whether the data directory is known to contain the member list.
  [[nodiscard]] bool has_stored_member_list() const { return has_started && !wiped; }
  /// Whether the node's timer has expired by the host's own clock. REQUIRES: the node is running.
  [[nodiscard]] bool is_due(VirtualTime now) const {
    SNOWFLK_ASSERT(running);
    return deadline != kNever && clock.monotonic(now) >= deadline;
  }
  [[nodiscard]] bool is_deadline_held() const {
    return timers_held && (immediate_wakes_held || deadline != Instant{0});
  }
  void jump_clock(Duration by, Schedule& schedule);
  /// Advances this host's clock by `span` without advancing simulator time. Used only by scripts.
  void skip_time(VirtualTime now, Duration span);
  /// Whether `raft` withholds its vote at the clock reading `at`, or would without skip_time().
  [[nodiscard]] bool keeps_promise(const raft::Raft& raft, Instant at) const;
  void set_deadline(Instant next, Schedule& schedule);
  void set_drift(i64 ppm, Schedule& schedule);

  // The next four functions never override a permanent fault.
  void resume(Schedule& schedule);
  void cut_clients(bool cut, Schedule& schedule);
  void set_disk_full(bool full);
  void stall_disk(VirtualTime until, Schedule& schedule);
  /// Undoes sector faults and file losses.
  void heal_disk(Schedule& schedule);

  SNOWFLK_STATE(id, node, clock, disk, entropy, starts, version, next_version, newest_version,
                running, paused, awake_since, auto_restart, rejected_directory,
                may_have_seen_healed_faults, has_started, wiped, lost_directory_id,
                starts_with_bootstrap, starts_with_trust_state, has_wrong_member_list,
                lost_state_before_rejoin, started_on_new_directory, rolled_back, diverged, copy,
                permanent_fault, disk_full, clients_partitioned, timers_held, immediate_wakes_held,
                deadline, deadline_cause, wake_at, wake_generation, backlog, client_backlog,
                SNOWFLK_NOT_STATE(skipped_promise_time, skipped_promise_end));
};

/// Schedules the deferred events to run next, and clears `backlog`.
void release_backlog(std::vector<ScheduledEvent>& backlog, Schedule& schedule);

}  // namespace snowflk::sim
