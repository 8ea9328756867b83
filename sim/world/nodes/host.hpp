// A host is a simulated machine. It holds a node, running or stopped, with its disk and its clock.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/fault_words.hpp"
#include "sim/base/options.hpp"
#include "sim/base/time/clock.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/base/versions.hpp"
#include "sim/disk/disk.hpp"
#include "sim/world/nodes/sim_node.hpp"
#include "sim/world/plan/traps.hpp"

namespace snowflk::sim {

/// A node's disk as it once was, and what the node knew then.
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
  u32 starts = 0;          // how often the node was started: the number of the incarnation
  i64 version = 0;         // of the incarnation (sim/base/versions.hpp)
  i64 next_version = 0;    // of the next one
  i64 newest_version = 0;  // This is the highest version so far, including next_version.
  u64 frames_sent = 0;     // An incarnation counts them only if it is newer than this build.
  bool running = false;
  bool paused = false;
  VirtualTime awake_since;   // when its process last started or was resumed
  bool comes_back = false;   // The node restarts after a clean stop, or if it halts while misled.
  bool given_up = false;     // it refused its directory: a restart does not help
  bool mended = false;       // The disk was repaired, but the node may have seen its faults.
  bool has_started = false;  // The node has run before, so an empty directory means lost data.
  bool wiped = false;        // its directory was lost, and it has a new one
  bool lost_id = false;      // Damage has taken both files with the id of its directory.
  bool bootstraps = false;   // it is started with --bootstrap although it has run before
  bool trusted = false;      // its next start has --trust-state
  bool misled = false;       // The node was started with a wrong list of members.
  bool forgot = false;       // The node lost its state and has not rejoined the cluster since.
  bool began_anew = false;   // its latest start was the first with a new directory
  bool rolled_back = false;  // The directory was restored from an older copy at least once.
  bool diverged = false;     // diverge() has corrupted the node's state at least once.
  std::optional<DirectoryCopy> copy = std::nullopt;
  LastingFault lasting = LastingFault::none;
  bool disk_full = false;
  bool clients_cut = false;
  bool timers_held = false;   // A script has suspended the node's timers.
  bool work_held = false;     // It has also suspended the work that the node could do at once.
  Instant deadline = kNever;  // The node asked to be woken at this time.
  EventId deadline_cause;     // the step that asked for it
  VirtualTime wake_at = kEndOfTime;     // The current wake-up event is due at this time.
  u64 wake_number = 0;                  // A wake-up event with another number is stale.
  std::vector<Pending> backlog;         // what came while it was paused, in order
  std::vector<Pending> client_backlog;  // These events wait while clients_cut is set.

  /// The node has reported node::Started.
  void note_start() {
    has_started = true;
    began_anew = std::exchange(forgot, false);
  }
  void set_next_version(i64 next) {
    next_version = next;
    newest_version = std::max(newest_version, next);
  }
  /// Whether the node was last started with an older version of a user's type.
  [[nodiscard]] bool runs_older_type(const WorldOptions& world) const {
    return node->options().type != world.type;
  }
  /// Whether a stream between the two can come up.
  [[nodiscard]] bool can_connect(const Host& other) const {
    return running && other.running && understand(version, other.version);
  }
  /// The crash is the next event, after those that were ordered before.
  void order_crash(const OrderedCrash& crash, Schedule& schedule) const;

  /// Whether the cluster may know another directory of this node.
  [[nodiscard]] bool may_be_stranger() const { return wiped || lost_id || rolled_back; }
  /// The directory of a node that has not taken part yet may not name its members.
  [[nodiscard]] bool knows_members() const { return has_started && !wiped; }
  /// Whether the deadline has come by the host's own clock. REQUIRES: it is running.
  [[nodiscard]] bool is_due(VirtualTime now) const {
    SNOWFLK_ASSERT(running);
    return deadline != kNever && clock.monotonic(now) >= deadline;
  }
  [[nodiscard]] bool is_deadline_held() const {
    return timers_held && (work_held || deadline != Instant{0});
  }
  void jump_clock(Duration by, Schedule& schedule) { node->jump_clock(*this, by, schedule); }
  void set_deadline(Instant next, Schedule& schedule);
  void set_drift(i64 ppm, Schedule& schedule);

  // None of these four ends a lasting fault.
  void resume(Schedule& schedule);
  void cut_clients(bool cut, Schedule& schedule);
  void set_disk_full(bool full);
  void stall_disk(VirtualTime until, Schedule& schedule);
  /// Undoes blemishes and the loss of files.
  void mend_disk(Schedule& schedule);

  SNOWFLK_STATE(id, node, clock, disk, entropy, starts, version, next_version, newest_version,
                frames_sent, running, paused, awake_since, comes_back, given_up, mended,
                has_started, wiped, lost_id, bootstraps, trusted, misled, forgot, began_anew,
                rolled_back, diverged, copy, lasting, disk_full, clients_cut, timers_held,
                work_held, deadline, deadline_cause, wake_at, wake_number, backlog, client_backlog);
};

/// Schedules the events that have waited as the next ones, and empties `backlog`.
void release_backlog(std::vector<Pending>& backlog, Schedule& schedule);

}  // namespace snowflk::sim
