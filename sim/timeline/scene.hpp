// What a world looks like at one moment: nodes, links, messages under way, disks, clocks, clients.
// Gathered once, then printed as text or as JSON.
#pragma once

#include <string>
#include <vector>

#include "core/trace/json.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim::timeline {

struct NodeScene {
  static constexpr std::string_view kName = "node";
  NodeId node;
  std::string_view standing;  // "leader", "down"
  u32 starts = 0;
  i64 version = 0;  // minor versions of the wire format ahead of ours
  Term term;
  NodeId vote;
  NodeId leader;  // the leader that this node knows
  LogIndex log_first;
  LogIndex log_last;
  Term last_term;
  LogIndex commit;
  LogIndex applied;
  LogIndex durable;
  std::string_view refuses;  // why it refuses to work; empty: it works
  LogIndex snapshot;         // its last entry; 0: there is none
  std::string chores;        // "snapshot, merge"; empty: none is under way
  std::string members;       // its configuration; empty: it is that of the founders
  // Its clock.
  Instant clock;
  Instant deadline;
  i64 drift_ppm = 0;
  Duration wall_offset;  // from the true time, in whole milliseconds
  // Its disk.
  u64 files = 0;
  u64 disk_bytes = 0;
  u64 waiting_log = 0;         // unfinished operations of the log lane
  u64 waiting_background = 0;  // and of the background lane
  std::string disk_faults;     // "full, 2 blemished"; empty: none
  // In JSON, the clock and the disk follow these fields.
  SNOWFLK_FIELDS(NodeScene, node, standing, term, vote, leader, log_first, log_last, last_term,
                 commit, applied, durable, refuses, snapshot, chores, members, starts, version);
};

struct LinkScene {
  static constexpr std::string_view kName = "link";
  NodeId from;
  NodeId to;
  std::string_view state;
  u64 held = 0;
  SNOWFLK_FIELDS(LinkScene, from, to, state, held);
};

/// A message, a request or a reply that has not arrived.
struct UnderWay {
  VirtualTime due;   // kEndOfTime: a script or a jam holds it
  std::string what;  // "append_entries n1 -> n2"
  EventId cause;
};

struct ClientScene {
  static constexpr std::string_view kName = "client";
  u64 client = 0;
  std::string asks;  // "SET k1 v7"
  Instant since;
  SNOWFLK_FIELDS(ClientScene, client, asks, since);
};

struct Scene {
  u64 event = 0;
  VirtualTime at;
  bool healed = false;
  std::vector<NodeScene> nodes;
  std::vector<LinkScene> links;  // those that are not open
  std::vector<UnderWay> under_way;
  std::vector<ClientScene> clients;  // those that wait for an answer
  u64 answered = 0;                  // requests so far
  Digest digest;
  Digest state;
};

/// Borrows from `world`.
Scene scene_of(const World& world);

std::string print(const Scene& scene);
void append_json(trace::JsonWriter& json, const Scene& scene);

}  // namespace snowflk::sim::timeline
