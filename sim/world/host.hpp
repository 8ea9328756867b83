// A node's place in the world: the node that runs there, or last did, with its disk and its clock.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/node/node.hpp"
#include "sim/base/clock.hpp"
#include "sim/base/fault_words.hpp"
#include "sim/base/schedule.hpp"
#include "sim/disk/disk.hpp"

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
  node::Node node;  // of this incarnation; when it is over, as it last was
  Clock clock;
  Disk disk;
  Prng entropy;
  u32 starts = 0;          // how often the node was started: the number of the incarnation
  i64 version = 0;         // of the incarnation (sim/base/versions.hpp)
  i64 next_version = 0;    // of the next one
  i64 newest_version = 0;  // the newest that it ever had, the next one included
  u64 frames_sent = 0;     // by this incarnation, if its version is newer than this build
  bool running = false;
  bool paused = false;
  VirtualTime awake_since;   // when its process last started or was resumed
  bool comes_back = false;   // it restarts after a clean stop, or after a misled start
  bool given_up = false;     // it refused its directory: a restart does not help
  bool mended = false;       // its disk was repaired after it may have refused it
  bool has_started = false;  // ever; if so, an empty directory means lost data
  bool wiped = false;        // its directory was lost, and it has a new one
  bool bootstraps = false;   // it is started with --bootstrap although it has run before
  bool trusted = false;      // its next start has --trust-state
  bool misled = false;       // this start names other members than the cluster has
  bool forgot = false;       // it has not taken part since its directory was lost
  bool began_anew = false;   // its latest start was the first with a new directory
  bool rolled_back = false;  // ever
  bool diverged = false;     // its state was ever changed behind its back
  std::optional<DirectoryCopy> copy = std::nullopt;
  LastingFault lasting = LastingFault::none;
  bool disk_full = false;
  bool clients_cut = false;
  bool timers_held = false;             // by a script
  Instant deadline = kNever;            // what the node asked for
  EventId deadline_cause;               // the step that asked for it
  VirtualTime wake_at = kEndOfTime;     // when the one wake that counts is due
  u64 wake_number = 0;                  // the number of that wake
  std::vector<Pending> backlog;         // what came while it was paused, in order
  std::vector<Pending> client_backlog;  // what waits for the end of the cut from its clients

  void set_next_version(i64 next) {
    next_version = next;
    newest_version = std::max(newest_version, next);
  }
  SNOWFLK_STATE(id, node, clock, disk, entropy, starts, version, next_version, newest_version,
                frames_sent, running, paused, awake_since, comes_back, given_up, mended,
                has_started, wiped, bootstraps, trusted, misled, forgot, began_anew, rolled_back,
                diverged, copy, lasting, disk_full, clients_cut, timers_held, deadline,
                deadline_cause, wake_at, wake_number, backlog, client_backlog);
};

}  // namespace snowflk::sim
