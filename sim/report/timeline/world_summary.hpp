// A summary of a world at one point in time: nodes, links, in-flight messages, disks, clocks and
// clients. It is collected once and then printed as text or JSON.
#pragma once

#include <string>
#include <vector>

#include "core/trace/json.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim::timeline {

struct NodeSummary {
  static constexpr std::string_view kName = "node";
  NodeId node;
  std::string_view standing;  // role or state, such as "leader" or "down"
  u32 starts = 0;             // how often the node has started
  u16 version = 0;            // the highest protocol version that the node offers
  Term term;
  NodeId vote;
  NodeId leader;  // the leader that this node knows
  LogIndex log_first;
  LogIndex log_last;
  Term last_term;
  LogIndex commit;
  LogIndex applied;
  LogIndex durable;
  std::string_view refuses;  // why the node refuses to serve; empty if it serves
  LogIndex snapshot;         // last index covered; 0 if there is no snapshot
  std::string chores;        // running background tasks, such as "snapshot, merge"
  std::string members;       // membership; empty if it is still the initial one
  // Clock state.
  Instant clock;
  Instant deadline;
  i64 drift_ppm = 0;
  Duration wall_offset;  // wall clock error, truncated to milliseconds
  // Disk state.
  u64 files = 0;
  u64 disk_bytes = 0;
  u64 pending_log_ops = 0;         // operations pending in the disk's log queue
  u64 pending_background_ops = 0;  // operations pending in the disk's background queue
  std::string disk_faults;         // such as "full, 2 sector faults"; empty if none
  // append_json() writes the clock and disk fields after these.
  SNOWFLK_FIELDS(NodeSummary, node, standing, term, vote, leader, log_first, log_last, last_term,
                 commit, applied, durable, refuses, snapshot, chores, members, starts, version);
};

struct LinkSummary {
  static constexpr std::string_view kName = "link";
  NodeId from;
  NodeId to;
  std::string_view state;
  u64 held = 0;  // messages queued until the link is restored
  SNOWFLK_FIELDS(LinkSummary, from, to, state, held);
};

/// A message, a request or a reply that has not arrived.
struct InFlightItem {
  VirtualTime due;   // arrival time; kEndOfTime if the script holds it
  std::string what;  // "append_entries n1 -> n2"
  EventId cause;
};

struct ClientSummary {
  static constexpr std::string_view kName = "client";
  u64 client = 0;
  std::string asks;  // the pending command, such as "SET k1 v7"
  Instant since;
  SNOWFLK_FIELDS(ClientSummary, client, asks, since);
};

struct WorldSummary {
  u64 event = 0;
  VirtualTime at;
  bool healed = false;
  bool sees_inside_nodes = true;
  std::vector<NodeSummary> nodes;
  std::vector<LinkSummary> links;  // only links that are not open
  std::vector<InFlightItem> in_flight;
  std::vector<ClientSummary> clients;  // only clients that are waiting for a reply
  u64 answered = 0;                    // requests answered so far
  Digest digest;
  Digest state;
};

/// The result points into `world`.
WorldSummary summarize_world(const World& world);

std::string print(const WorldSummary& summary);
void append_json(trace::JsonWriter& json, const WorldSummary& summary);

}  // namespace snowflk::sim::timeline
