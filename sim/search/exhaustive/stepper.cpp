// Applies an action to a node's Raft state, its disk and the links.
#include "sim/search/exhaustive/stepper.hpp"

#include "core/raft/quorum.hpp"
#include "sim/search/exhaustive/convert.hpp"

namespace snowflk::sim::exhaustive {
namespace {

using raft::Role;

/// The time at which every step begins. Timers may fire in any order, so clocks are not part of the
/// state.
constexpr Instant kNow{1'000'000'000'000};

raft::Options options_of(const Bounds& bounds, u32 node) {
  raft::Options options;
  for (u32 id = 0; id + bounds.joining_nodes < bounds.nodes; ++id) {
    options.voters.push_back(NodeId{id + 1});
  }
  options.self = NodeId{node + 1};
  options.entries_per_message_max = bounds.entries_per_message;
  options.inflight_messages_max = PeerProgress::kInflightMax;
  options.joint_changes = bounds.joint_changes;
  options.check_expensive_invariants = true;
  return options;
}

void crash(ModelNode& node, bool keeps_unsynced) {
  const PersistentState recovered = keeps_unsynced ? node.now : node.stored;
  const u8 crashes = node.crashes;
  node = ModelNode{};
  node.down = 1;
  node.crashes = static_cast<u8>(crashes - 1);
  node.now = recovered;
  node.stored = recovered;
  node.commit = recovered.commit;
}

void consume_budget(u8& budget) { budget = static_cast<u8>(budget - 1); }

}  // namespace

Stepper::Stepper(const Bounds& bounds) : bounds_(bounds) {
  for (u32 node = 0; node < bounds.nodes; ++node) {
    rafts_.emplace_back(options_of(bounds, node), raft::HardState{}, raft::Log{}, LogIndex{},
                        Prng{}, kNow);
  }
}

StepResult Stepper::apply(ModelState& model_state, const Action& action) {
  stays_unsynced_ = action.stays_unsynced;
  persistent_state_changed_ = false;
  link_overflow_ = false;
  violation_.reset();
  if (!dispatch_action(model_state, action)) return StepResult::no_effect;
  if (action.stays_unsynced && !persistent_state_changed_) return StepResult::no_effect;
  if (violation_) return StepResult::violated;
  if (link_overflow_) return StepResult::link_overflow;
  prune_ignored_messages(model_state);
  return StepResult::done;
}

bool Stepper::dispatch_action(ModelState& model_state, const Action& action) {
  ModelNode& node = model_state.nodes[action.node];
  ModelState::Link& link = model_state.links[action.other][action.node];
  raft::Raft& raft = rafts_[action.node];
  switch (action.kind) {
    case ActionKind::campaign: return campaign(model_state, action);
    case ActionKind::change: return change(model_state, action);
    case ActionKind::heartbeat:
      consume_budget(model_state.heartbeats);
      load(model_state, action.node);
      raft.on_deadline(kNow + raft.options().heartbeat_interval, output_);
      finish(model_state, action.node);
      return true;
    case ActionKind::propose:
      consume_budget(model_state.entries);
      load(model_state, action.node);
      raft.propose(kNow, raft::EntryKind::command, 0, output_);
      finish(model_state, action.node);
      return true;
    case ActionKind::crash_losing_unsynced: crash(node, false); return true;
    case ActionKind::crash_keeping_unsynced: crash(node, true); return true;
    case ActionKind::lose_at_down_node: link.remove(0); return true;
    case ActionKind::drop:
      consume_budget(model_state.drops);
      link.remove(0);
      return true;
    case ActionKind::duplicate: consume_budget(model_state.duplicates); break;
    case ActionKind::deliver_out_of_order: consume_budget(model_state.overtakes); break;
    case ActionKind::deliver: break;
  }
  return receive(model_state, action);
}

bool Stepper::change(ModelState& model_state, const Action& action) {
  const ModelConfiguration now = configuration_of(model_state, bounds_.nodes, action.node);
  load(model_state, action.node);
  if (rafts_[action.node].change(kNow, to_raft_configuration(advance_membership(now, action.asked)),
                                 output_)) {
    return false;
  }
  consume_budget(model_state.changes);
  finish(model_state, action.node);
  return true;
}

// The pre-vote round is atomic: a node answers immediately or not at all. If an asked node is the
// leader of an older term, it first steps down as if it had lost its quorum. Otherwise it would
// reject the pre-vote.
bool Stepper::campaign(ModelState& model_state, const Action& action) {
  raft::Raft& raft = rafts_[action.node];
  const u8 term = static_cast<u8>(model_state.nodes[action.node].now.term + 1);
  for (u8 id = 0; id < bounds_.nodes; ++id) {
    if ((u32{action.asked} >> id & 1U) == 0) continue;
    ModelNode& asked = model_state.nodes[id];
    if (asked.has_unsynced != 0) {
      return false;  // The voter's reply would wait for a write that is never synced.
    }
    if (role_of(asked) == Role::leader && asked.now.term < term) step_down(model_state, id);
    asked.down = 0;
  }
  load(model_state, action.node);
  const Duration timeout = raft.options().election_timeout_max;
  if (action.steps_down) raft.on_deadline(kNow + timeout, output_);
  const Instant now = kNow + timeout * 2;
  raft.on_deadline(now, output_);
  if (raft.role() == Role::follower) return false;  // The node is not eligible to campaign.
  std::vector<raft::Outgoing> pre_vote_requests;    // A sole voter sends none.
  if (raft.role() == Role::pre_candidate) pre_vote_requests.swap(output_.messages);
  for (const raft::Outgoing& pre_vote_request : pre_vote_requests) {
    if ((action.asked >> to_model(pre_vote_request.to) & 1U) == 0) continue;
    deliver_pre_vote(model_state, action.node, pre_vote_request);
    for (const raft::Outgoing& reply : pre_vote_output_.messages) {
      raft.on(now, pre_vote_request.to, reply.message, {}, output_);
    }
  }
  // A pre-candidate without replies is no different from a follower as far as safety is concerned.
  if (raft.role() == Role::pre_candidate) return false;
  finish(model_state, action.node);
  return true;
}

void Stepper::deliver_pre_vote(const ModelState& model_state, u8 candidate_id,
                               const raft::Outgoing& pre_vote_request) {
  const u8 asked = to_model(pre_vote_request.to);
  pre_vote_output_.clear();
  load_from_model(model_state, bounds_.nodes, asked, state_);
  rafts_[asked].resume(state_, kNow);
  rafts_[asked].on(kNow, node_id(candidate_id), pre_vote_request.message, {}, pre_vote_output_);
}

void Stepper::step_down(ModelState& model_state, u8 id) {
  load(model_state, id);
  rafts_[id].on_deadline(kNow + rafts_[id].options().election_timeout_max, output_);
  if (rafts_[id].role() != Role::leader) finish(model_state, id);  // A sole voter remains leader.
}

bool Stepper::receive(ModelState& model_state, const Action& action) {
  ModelState::Link& link = model_state.links[action.other][action.node];
  const ModelMessage message = link.at[action.position];
  if (action.kind != ActionKind::duplicate) link.remove(action.position);
  raft::Raft& raft = rafts_[action.node];
  load(model_state, action.node);
  Instant now = kNow;
  if (action.steps_down) {
    now = kNow + raft.options().election_timeout_max;
    raft.on_deadline(now, output_);
    if (raft.role() == Role::leader) return false;  // A sole voter never steps down.
  }
  entries_.clear();
  configurations_.clear();
  for (const u8 entry : message.entries) {
    entries_.push_back(entry_info(entry));
    const u8 number = configuration_of_entry(entry);
    if (number != 0) {
      configurations_.push_back(to_raft_configuration(model_state.configurations.at[number - 1U]));
    }
  }
  raft.on(now, node_id(action.other), to_raft_message(message), {entries_, configurations_},
          output_);
  finish(model_state, action.node);
  return true;
}

// ---- Driving Raft: persistence and message delivery ----

/// Loads node `id` into its Raft instance. Writes are numbered with tickets for the durability
/// gate: ticket 0 is durable, and later ones are unless the node has stopped syncing.
void Stepper::load(const ModelState& model_state, u8 id) {
  load_from_model(model_state, bounds_.nodes, id, state_);
  rafts_[id].resume(state_, kNow);
  output_.clear();
  events_.clear();
  durability_gate_.clear();
  ticket_ = model_state.nodes[id].has_unsynced;
  durable_ticket_ = 0;
}

void Stepper::finish(ModelState& model_state, u8 id) {
  model_state.nodes[id].down = 0;
  process_output(model_state, id);
  release_durable_messages(model_state, id);
  check_step(model_state, id);
}

void Stepper::process_output(ModelState& model_state, u8 id) {
  raft::Raft& raft = rafts_[id];
  raft.check_invariants();
  ModelNode& node = model_state.nodes[id];
  raft.save(state_);
  if (store_in_model(state_, bounds_.nodes, id, model_state)) {
    persistent_state_changed_ = true;
    ticket_ += 1;
    if (stays_unsynced_) node.has_unsynced = 1;
    if (node.has_unsynced == 0) {
      node.stored = node.now;
      durable_ticket_ = ticket_;
    }
  }
  events_.insert(events_.end(), output_.events.begin(), output_.events.end());
  for (const raft::Outgoing& message : output_.messages) {
    // TimeoutNow only triggers an election, which the model allows at any time anyway.
    if (std::holds_alternative<raft::TimeoutNow>(message.message)) continue;
    if (message.gate == raft::Gate::durable) {
      durability_gate_.hold(ticket_, message);
    } else {
      send(model_state, id, message);
    }
  }
  output_.clear();
}

/// Releases held messages as core/node does. What is still held at the end is never sent.
void Stepper::release_durable_messages(ModelState& model_state, u8 id) {
  while (durability_gate_.open(durable_ticket_)) {
    const raft::Outgoing message = durability_gate_.release();
    if (to_model(message.to) != id) {
      send(model_state, id, message);
      continue;
    }
    rafts_[id].on(kNow, message.to, message.message, {}, output_);
    process_output(model_state, id);
  }
  while (sends_ != nullptr && !durability_gate_.empty()) {
    const raft::Outgoing message = durability_gate_.release();
    if (to_model(message.to) == id) continue;
    sends_->push_back({.from = id,
                       .to = to_model(message.to),
                       .is_held_until_crash = true,
                       .message = to_model(message.message, model_state.nodes[id].now.log)});
  }
}

void Stepper::send(ModelState& model_state, u8 from, const raft::Outgoing& outgoing) {
  const u8 to = to_model(outgoing.to);
  ModelState::Link& link = model_state.links[from][to];
  if (link.full()) {
    link_overflow_ = true;
    return;
  }
  link.push(to_model(outgoing.message, model_state.nodes[from].now.log));
  if (sends_ == nullptr) return;
  sends_->push_back(
      {.from = from, .to = to, .message = link.at[static_cast<std::size_t>(link.size) - 1]});
}

void Stepper::check_step(ModelState& model_state, u8 id) {
  const auto on_refused = [&](const raft::MessageRefused& event) {
    if (violation_) return;
    violation_ = PropertyViolation{.property = "contradictions",
                                   .sentence = "node " + std::to_string(id + 1U) +
                                               " refused a message from node " +
                                               std::to_string(event.from.value) + ": " +
                                               std::string(name_of(event.contradiction))};
  };
  const auto on_elected = [&](const raft::BecameLeader& event) {
    if (!violation_) violation_ = became_leader(model_state, id, to_model(event.term));
  };
  for (const raft::Event& event : events_) {
    std::visit(Overloaded{on_refused, on_elected, [](const auto&) {}}, event);
  }
  if (!violation_) violation_ = check_properties(model_state, bounds_.nodes, id);
}

void Stepper::prune_ignored_messages(ModelState& model_state) const {
  for (u8 to = 0; to < bounds_.nodes; ++to) {
    for (u8 from = 0; from < bounds_.nodes; ++from) {
      model_state.links[from][to].remove_if([&](const ModelMessage& message) {
        return !has_effect(model_state.nodes[to], from, message);
      });
    }
  }
}

/// Whether the message can have an effect, now or later. A node's term never falls below the one
/// that it has stored.
bool Stepper::has_effect(const ModelNode& node, u8 from, const ModelMessage& m) const {
  const u8 term = node.stored.term;
  switch (m.kind) {
    case MessageKind::request_vote_reply:
      if (m.term != term) return m.term > term;
      return m.accepted != 0 && role_of(node) == Role::candidate;
    case MessageKind::append_reply:
      if (m.term != term || term != node.now.term) return m.term > term;
      if (role_of(node) == Role::leader) return m.index > node.peers[from].match;
      return role_of(node) == Role::candidate;
    case MessageKind::request_vote:
      if (bounds_.delivers_stale_messages || m.term != term) break;
      return node.stored.vote == kNobody || node.stored.vote == from;
    case MessageKind::append: break;
  }
  // The node would refuse an older message and reply with its own term. The sender can learn that
  // term from the reply to a pre-vote, too.
  return bounds_.delivers_stale_messages || m.term >= term;
}

}  // namespace snowflk::sim::exhaustive
