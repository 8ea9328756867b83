// The model checker's state: each Raft node's volatile and durable state, the messages in flight,
// and the remaining action budgets. It has no pointers, so it is trivially copyable.
//
// Nodes are numbered from 0 here, and terms and indexes fit in a byte.
#pragma once

#include <array>
#include <bit>
#include <vector>

#include "core/raft/events.hpp"
#include "sim/search/exhaustive/bounds.hpp"

namespace snowflk::sim::exhaustive {

inline constexpr u8 kNobody = 0xff;

/// A fixed-capacity inline vector. The first `size` elements are in use.
template <class T, std::size_t Max>
struct InlineVector {
  u8 size = 0;
  std::array<T, Max> at{};

  [[nodiscard]] const T* begin() const { return at.data(); }
  [[nodiscard]] const T* end() const { return at.data() + size; }
  [[nodiscard]] bool full() const { return size == Max; }
  /// REQUIRES: !full().
  void push(const T& value) {
    at[size] = value;
    size = static_cast<u8>(size + 1);
  }
  void remove(std::size_t position) {
    for (std::size_t i = position; i + 1 < size; ++i) at[i] = at[i + 1];
    size = static_cast<u8>(size - 1);
  }
  template <class Predicate>
  void remove_if(Predicate should_remove) {
    u8 kept = 0;
    for (u8 i = 0; i < size; ++i) {
      if (should_remove(at[i])) continue;
      if (kept != i) at[kept] = at[i];
      kept = static_cast<u8>(kept + 1);
    }
    size = kept;
  }
  friend bool operator==(const InlineVector&, const InlineVector&) = default;
};

/// An entry is encoded as `configuration * 32 + term * 2 + no_op`, where `configuration` is 0 or a
/// 1-based index into ModelState::configurations. Unused slots are zero, so logs can be compared as
/// whole arrays.
using ModelLog = InlineVector<u8, kModelLogEntriesMax>;
constexpr u8 term_of_entry(u8 entry) { return static_cast<u8>(entry >> 1U & 15U); }
constexpr u8 configuration_of_entry(u8 entry) { return static_cast<u8>(entry >> 5U); }
static_assert(kTermsMax <= 15 && kConfigurationsMax <= 7);
/// The term of the entry at `index`; 0 for index 0. REQUIRES: index <= log.size.
inline u8 term_at(const ModelLog& log, u8 index) {
  return index == 0 ? u8{0} : term_of_entry(log.at[index - 1U]);
}

/// Like raft::Configuration, with each set of nodes as a bitmask.
struct ModelConfiguration {
  u8 members = 0;
  u8 voters = 0;
  u8 outgoing = 0;

  [[nodiscard]] u32 voting() const { return u32{voters} | outgoing; }
  [[nodiscard]] bool is_majority(u32 nodes) const {
    const auto has_majority_of = [&](u32 node_mask) {
      return std::popcount(nodes & node_mask) * 2 > std::popcount(node_mask);
    };
    return has_majority_of(voters) && (outgoing == 0 || has_majority_of(outgoing));
  }
  friend bool operator==(const ModelConfiguration&, const ModelConfiguration&) = default;
};

/// "Persistent state on all servers", and the commit index that was known when it was written.
struct PersistentState {
  u8 term = 0;
  u8 vote = kNobody;
  u8 commit = 0;
  ModelLog log;
};

enum class MessageKind : u8 { request_vote, request_vote_reply, append, append_reply };

/// A message on a link. Its kind decides which members are used.
struct ModelMessage {
  MessageKind kind = MessageKind::request_vote;
  u8 term = 0;
  u8 accepted = 0;        // vote_granted, success
  u8 index = 0;           // last_log_index, prev_log_index or match_index
  u8 index_term = 0;      // last_log_term or prev_log_term
  u8 commit = 0;          // leader_commit
  u8 conflict_index = 0;  // set when an AppendEntries is rejected
  u8 conflict_term = 0;
  InlineVector<u8, kEntriesPerMessageMax> entries;
  friend bool operator==(const ModelMessage&, const ModelMessage&) = default;
};

/// A leader's replication progress for one member, like raft::Progress.
struct PeerProgress {
  static constexpr u32 kInflightMax = 4;
  u8 next = 1;
  u8 match = 0;
  u8 commit_sent = 0;
  u8 is_replicating = 0;
  u8 probe_sent = 0;
  InlineVector<u8, kInflightMax> inflight;  // last index of each unacknowledged AppendEntries
};

struct ModelNode {
  u8 down = 0;          // crashed, and has taken no step since; its next step restarts it
  u8 crashes = 0;       // remaining crash budget
  u8 has_unsynced = 0;  // its changes since `stored` stay unsynced until it crashes
  u8 commit = 0;
  u8 role = 0;  // raft::Role
  u8 leader = kNobody;
  u8 leader_of_term = kNobody;
  u8 votes = 0;                                 // bitmask of votes received
  PersistentState now;                          // including unsynced writes
  PersistentState stored;                       // only what has been synced
  std::array<PeerProgress, kNodesMax> peers{};  // used only by a leader
};
inline raft::Role role_of(const ModelNode& node) { return static_cast<raft::Role>(node.role); }
inline bool is_leader(const ModelNode& node) { return role_of(node) == raft::Role::leader; }

struct ModelState {
  std::array<ModelNode, kNodesMax> nodes{};
  using Link = InlineVector<ModelMessage, kMessagesPerLinkMax>;
  std::array<std::array<Link, kNodesMax>, kNodesMax> links{};  // [from][to], oldest message first

  u8 joining_nodes = 0;  // number of nodes that start as non-members
  /// Every distinct configuration that a leader has appended.
  InlineVector<ModelConfiguration, kConfigurationsMax> configurations;

  // Remaining budget for each kind of action.
  u8 changes = 0;
  u8 entries = 0;
  u8 drops = 0;
  u8 duplicates = 0;
  u8 overtakes = 0;
  u8 heartbeats = 0;

  // History variables, used only to check properties.
  std::array<u8, kTermsMax + 1> leader_by_term{};  // the leader of each term
  ModelLog committed;
  /// The term in which each entry was first committed, by log index - 1.
  std::array<u8, kModelLogEntriesMax> commit_terms{};
};

/// Returns the configuration in effect at `index` in `log`.
ModelConfiguration configuration_at(const ModelState& model_state, u8 nodes, const ModelLog& log,
                                    u8 index);
inline ModelConfiguration configuration_of(const ModelState& model_state, u8 nodes, u8 node) {
  const ModelLog& log = model_state.nodes[node].now.log;
  return configuration_at(model_state, nodes, log, log.size);
}
/// Advances each node in the mask `changed_nodes` by one stage: non-member, learner, voter,
/// removed.
ModelConfiguration advance_membership(const ModelConfiguration& from, u8 changed_nodes);

/// Returns the initial states: one for each way to distribute the crash budget among the nodes, up
/// to symmetry among initial members and among joining nodes.
std::vector<ModelState> initial_states(const Bounds& bounds);

}  // namespace snowflk::sim::exhaustive
