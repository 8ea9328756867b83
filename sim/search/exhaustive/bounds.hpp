// The bounds of a small world, which make the number of its states finite.
#pragma once

#include <optional>
#include <string>

#include "core/base/types.hpp"

namespace snowflk::sim::exhaustive {

// Limits of what a state can hold.
inline constexpr u32 kNodesMax = 5;
inline constexpr u32 kTermsMax = 8;
inline constexpr u32 kEntriesMax = 6;
inline constexpr u32 kFaultsMax = 15;  // of each kind
inline constexpr u32 kEntriesPerMessageMax = 4;
inline constexpr u32 kChangesMax = 3;
/// A change has a joint configuration and a new one.
inline constexpr u32 kConfigurationsMax = 2 * kChangesMax;
/// A log holds those, the clients' entries and one no-op per term.
inline constexpr u32 kLogMax = kTermsMax + kEntriesMax + kConfigurationsMax;
/// The number of messages that fit on a link. The search does not go on from a state that needs
/// more. It counts such steps, and is then not complete.
inline constexpr u32 kLinkMax = 12;

struct Bounds {
  u8 nodes = 3;
  u32 terms = 2;       // no node stands for election in a later term
  u32 entries = 2;     // how many commands clients propose in total
  u32 crashes = 0;     // in total, not per node
  u32 drops = 0;       // lost messages, not counting those to a node that is down
  u32 duplicates = 0;  // messages that arrive twice
  u32 overtakes = 0;   // messages that arrive before an earlier one of their link
  u32 heartbeats = 0;  // rounds of heartbeats, of all leaders together
  u32 entries_per_message = 1;
  bool old_messages = false;  // also delivers messages of terms older than the receiver's
  bool symmetry = true;       // states that differ only in the nodes' names count as one
  u32 changes = 0;            // of the configuration, by all leaders together
  u8 newcomers = 0;           // the last so many nodes are no members at first
  bool joint_changes = true;  // as in raft::Options
  friend bool operator==(const Bounds&, const Bounds&) = default;
};

/// Why there is no such world, as a sentence; nothing: the bounds are valid.
std::optional<std::string> why_not(const Bounds& bounds);
/// "nodes=3 terms=2 ..."
std::string print(const Bounds& bounds);

}  // namespace snowflk::sim::exhaustive
