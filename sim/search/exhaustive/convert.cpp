#include "sim/search/exhaustive/convert.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::sim::exhaustive {

raft::EntryInfo entry_info(u8 entry) {
  const raft::EntryKind non_config_kind =
      (entry & 1U) != 0 ? raft::EntryKind::no_op : raft::EntryKind::command;
  return raft::EntryInfo{.term = Term{term_of_entry(entry)},
                         .size = 0,
                         .kind = configuration_of_entry(entry) != 0 ? raft::EntryKind::configuration
                                                                    : non_config_kind};
}

raft::Configuration to_raft_configuration(const ModelConfiguration& configuration) {
  std::vector<raft::Member> members;
  for (u8 id = 0; id < kNodesMax; ++id) {
    const auto is_in = [&](u32 node_mask) { return (node_mask >> id & 1U) != 0; };
    if (!is_in(configuration.members)) continue;
    members.push_back({.id = node_id(id),
                       .is_voter = is_in(configuration.voters),
                       .is_outgoing = is_in(configuration.outgoing)});
  }
  auto converted = raft::Configuration::of(std::move(members), NodeId{kNodesMax});
  SNOWFLK_ASSERT(converted.has_value());
  return *std::move(converted);
}

ModelMessage to_model(const raft::Message& message, const ModelLog& log) {
  ModelMessage out;
  std::visit(Overloaded{
                 [&](const raft::RequestVote& m) {
                   out.kind = MessageKind::request_vote;
                   out.index = to_model(m.last_log_index);
                   out.index_term = to_model(m.last_log_term);
                 },
                 [&](const raft::RequestVoteReply& m) {
                   out.kind = MessageKind::request_vote_reply;
                   out.accepted = m.vote_granted ? 1 : 0;
                 },
                 [&](const raft::AppendEntries& m) {
                   out.kind = MessageKind::append;
                   out.index = to_model(m.prev_log_index);
                   out.index_term = to_model(m.prev_log_term);
                   out.commit = to_model(m.leader_commit);
                   SNOWFLK_ASSERT(m.entry_count <= kEntriesPerMessageMax);
                   for (u32 i = 1; i <= m.entry_count; ++i) {
                     out.entries.push(log.at[m.prev_log_index.value + i - 1]);
                   }
                 },
                 [&](const raft::AppendEntriesReply& m) {
                   out.kind = MessageKind::append_reply;
                   out.accepted = m.success ? 1 : 0;
                   out.index = to_model(m.match_index);
                   out.conflict_index = to_model(m.conflict_index);
                   out.conflict_term = to_model(m.conflict_term);
                 },
                 [](const auto&) { SNOWFLK_ASSERT(false); },
             },
             message);
  std::visit([&](const auto& m) { out.term = to_model(m.term); }, message);
  return out;
}

raft::Message to_raft_message(const ModelMessage& m) {
  const Term term{m.term};
  switch (m.kind) {
    case MessageKind::request_vote:
      return raft::RequestVote{
          .term = term, .last_log_index = LogIndex{m.index}, .last_log_term = Term{m.index_term}};
    case MessageKind::request_vote_reply:
      return raft::RequestVoteReply{.term = term, .vote_granted = m.accepted != 0};
    case MessageKind::append:
      return raft::AppendEntries{.term = term,
                                 .prev_log_index = LogIndex{m.index},
                                 .prev_log_term = Term{m.index_term},
                                 .leader_commit = LogIndex{m.commit},
                                 .entry_count = m.entries.size};
    case MessageKind::append_reply:
      return raft::AppendEntriesReply{.term = term,
                                      .success = m.accepted != 0,
                                      .match_index = LogIndex{m.index},
                                      .conflict_index = LogIndex{m.conflict_index},
                                      .conflict_term = Term{m.conflict_term}};
  }
  SNOWFLK_ASSERT(false);
  return {};
}

namespace {

raft::Progress progress_of(const PeerProgress& peer) {
  raft::Progress progress;
  progress.next_index = LogIndex{peer.next};
  progress.match_index = LogIndex{peer.match};
  progress.state =
      peer.is_replicating != 0 ? raft::ProgressState::replicate : raft::ProgressState::probe;
  progress.probe_sent = peer.probe_sent != 0;
  progress.commit_sent = LogIndex{peer.commit_sent};
  for (const u8 last : peer.inflight) progress.inflight.add(LogIndex{last}, 0);
  return progress;
}

PeerProgress peer_progress_of(const raft::Progress& progress) {
  PeerProgress peer{
      .next = to_model(progress.next_index),
      .match = to_model(progress.match_index),
      .commit_sent = to_model(progress.commit_sent),
      .is_replicating = progress.state == raft::ProgressState::replicate ? u8{1} : u8{0},
      .probe_sent = progress.probe_sent ? u8{1} : u8{0},
      .inflight = {}};
  for (std::size_t i = 0; i < progress.inflight.count(); ++i) {
    peer.inflight.push(to_model(progress.inflight.last_of(i)));
  }
  return peer;
}

/// Returns the 1-based index of `configuration` in `model_state.configurations`, adding it if it is
/// new.
u32 intern_configuration(ModelState& model_state, const raft::Configuration& configuration) {
  ModelConfiguration converted;
  for (const raft::Member& member : configuration.members()) {
    const u8 id = to_model(member.id);
    SNOWFLK_ASSERT(id < kNodesMax);
    const auto bit = static_cast<u8>(1U << id);
    converted.members |= bit;
    if (member.is_voter) converted.voters |= bit;
    if (member.is_outgoing) converted.outgoing |= bit;
  }
  auto& known_configurations = model_state.configurations;
  const auto position = static_cast<u32>(std::ranges::find(known_configurations, converted) -
                                         known_configurations.begin());
  SNOWFLK_ASSERT(position < kConfigurationsMax);
  if (position == known_configurations.size) known_configurations.push(converted);
  return position + 1;
}

ModelLog to_model_log(const raft::Log& log, ModelState& model_state) {
  SNOWFLK_ASSERT(log.last_index().value <= kModelLogEntriesMax);
  ModelLog converted;
  for (const raft::EntryInfo& entry : log.entries_from(LogIndex{1})) {
    converted.push(
        static_cast<u8>(entry.term.value * 2 + (entry.kind == raft::EntryKind::no_op ? 1 : 0)));
  }
  for (const raft::Configured& entry : log.configurations()) {
    converted.at[entry.index.value - 1] |=
        static_cast<u8>(intern_configuration(model_state, entry.configuration) << 5U);
  }
  return converted;
}

}  // namespace

// Raft indexes votes and progress by position in the configuration; the model uses node ids.
void load_from_model(const ModelState& model_state, u8 nodes, u8 id, raft::State& state) {
  const ModelNode& node = model_state.nodes[id];
  state.hard_state = {.current_term = Term{node.now.term}, .voted_for = node_id(node.now.vote)};
  state.log = raft::Log{};
  for (const u8 entry : node.now.log) {
    state.log.append(entry_info(entry));
    const u8 number = configuration_of_entry(entry);
    if (number == 0) continue;
    state.log.configure(state.log.last_index(),
                        to_raft_configuration(model_state.configurations.at[number - 1U]));
  }
  state.commit_index = LogIndex{node.commit};
  state.role = static_cast<raft::Role>(node.role);
  state.leader = node_id(node.leader);
  state.leader_of_term = node_id(node.leader_of_term);
  state.votes.clear();
  state.progress.clear();
  const u32 members = configuration_of(model_state, nodes, id).members;
  for (u32 i = 0; i < nodes; ++i) {
    if ((members >> i & 1U) == 0) continue;
    if ((node.votes >> i & 1U) != 0) state.votes.add(state.progress.size());
    state.progress.push_back(is_leader(node) ? progress_of(node.peers[i]) : raft::Progress{});
  }
}

bool store_in_model(const raft::State& state, u8 nodes, u8 id, ModelState& model_state) {
  ModelNode& node = model_state.nodes[id];
  const PersistentState persistent{.term = to_model(state.hard_state.current_term),
                                   .vote = to_model(state.hard_state.voted_for),
                                   .commit = to_model(state.commit_index),
                                   .log = to_model_log(state.log, model_state)};
  const bool persistent_state_changed =
      persistent.term != node.now.term || persistent.vote != node.now.vote ||
      persistent.log.size != node.now.log.size || persistent.log.at != node.now.log.at;
  if (persistent_state_changed) node.now = persistent;
  node.commit = to_model(state.commit_index);
  node.role = static_cast<u8>(state.role);
  node.leader = to_model(state.leader);
  node.leader_of_term = to_model(state.leader_of_term);
  node.votes = 0;
  node.peers = {};
  const u32 members = configuration_of(model_state, nodes, id).members;
  std::size_t position = 0;
  for (u32 i = 0; i < nodes; ++i) {
    if ((members >> i & 1U) == 0) continue;
    // Drop a leader's votes: they are no longer needed, and membership changes shift their
    // positions.
    if (!is_leader(node) && state.votes.contains(position)) {
      node.votes = static_cast<u8>(node.votes | 1U << i);
    }
    if (is_leader(node)) node.peers[i] = peer_progress_of(state.progress[position]);
    position += 1;
  }
  return persistent_state_changed;
}

}  // namespace snowflk::sim::exhaustive
