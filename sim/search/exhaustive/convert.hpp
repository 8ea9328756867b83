// Converts between the core's types and those of a small world, which hold the same values in
// bytes.
#pragma once

#include "core/raft/messages.hpp"
#include "core/raft/state.hpp"
#include "sim/search/exhaustive/small_world.hpp"

namespace snowflk::sim::exhaustive {

inline NodeId node_id(u8 node) { return node == kNobody ? NodeId{} : NodeId{node + 1U}; }
inline u8 small(NodeId node) { return node.nobody() ? kNobody : static_cast<u8>(node.value - 1); }
inline u8 small(Term term) { return static_cast<u8>(term.value); }
inline u8 small(LogIndex index) { return static_cast<u8>(index.value); }
raft::EntryInfo entry_info(u8 entry);
raft::Configuration expanded(const SmallConfiguration& configuration);

/// The entries of an AppendEntries are taken from `log`. REQUIRES: a message of Figure 2.
SmallMessage small(const raft::Message& message, const SmallLog& log);
raft::Message message_of(const SmallMessage& message);

/// Sets `state` to that of node `id` in a world of `nodes`.
void expand(const SmallWorld& world, u8 nodes, u8 id, raft::State& state);
/// Sets node `id` to `state`. Returns whether its term, vote or log has changed.
bool shrink(const raft::State& state, u8 nodes, u8 id, SmallWorld& world);

}  // namespace snowflk::sim::exhaustive
