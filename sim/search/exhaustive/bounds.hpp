// The bounds that keep the model checker's state space finite.
#pragma once

#include <optional>
#include <string>

#include "core/base/types.hpp"

namespace snowflk::sim::exhaustive {

// Capacity limits of the state representation.
inline constexpr u32 kNodesMax = 5;
inline constexpr u32 kTermsMax = 8;
inline constexpr u32 kEntriesMax = 6;
inline constexpr u32 kFaultsMax = 15;  // per kind of fault
inline constexpr u32 kEntriesPerMessageMax = 4;
inline constexpr u32 kChangesMax = 3;
/// Each membership change appends up to two configurations: the joint one and the new one.
inline constexpr u32 kConfigurationsMax = 2 * kChangesMax;
/// A log holds one no-op per term, the clients' entries and the configuration entries.
inline constexpr u32 kModelLogEntriesMax = kTermsMax + kEntriesMax + kConfigurationsMax;
/// The capacity of a link, in messages. A transition that would exceed it is skipped and counted,
/// and the search is then reported as incomplete.
inline constexpr u32 kMessagesPerLinkMax = 12;

struct Bounds {
  u8 nodes = 3;
  u32 terms = 2;       // highest term in which an election may start
  u32 entries = 2;     // how many commands clients propose in total
  u32 crashes = 0;     // total crashes over all nodes
  u32 drops = 0;       // lost messages, not counting those to a node that is down
  u32 duplicates = 0;  // messages that arrive twice
  u32 overtakes = 0;   // reorderings: messages that arrive before an earlier one on their link
  u32 heartbeats = 0;  // heartbeat rounds, in total over all leaders
  u32 entries_per_message = 1;
  /// Also deliver messages whose term is older than the receiver's.
  bool delivers_stale_messages = false;
  bool symmetry = true;       // merge states that differ only by a permutation of node ids
  u32 changes = 0;            // membership changes, in total over all leaders
  u8 joining_nodes = 0;       // this many nodes, with the highest ids, start as non-members
  bool joint_changes = true;  // as in raft::Options
  friend bool operator==(const Bounds&, const Bounds&) = default;
};

/// Returns an error message if the bounds are invalid, else nullopt.
std::optional<std::string> validate_bounds(const Bounds& bounds);
/// Formats the bounds as "nodes=3 terms=2 ...".
std::string print(const Bounds& bounds);

}  // namespace snowflk::sim::exhaustive
