// Converts between the core's Raft types and the model checker's compact, byte-sized ones.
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

/// Converts a message, taking the entries of an AppendEntries from `log`. REQUIRES: it is a
/// RequestVote, an AppendEntries or a reply to one.
SmallMessage small(const raft::Message& message, const SmallLog& log);
raft::Message message_of(const SmallMessage& message);

/// Loads node `id` of a `nodes`-node cluster into `state`.
void expand(const SmallWorld& world, u8 nodes, u8 id, raft::State& state);
/// Sets node `id` to `state`. Returns whether its term, vote or log has changed.
bool shrink(const raft::State& state, u8 nodes, u8 id, SmallWorld& world);

}  // namespace snowflk::sim::exhaustive
