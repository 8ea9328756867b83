// Converts a counterexample to a scenario script (docs/test/SCENARIOS.md), so that `sim run` can
// reproduce it on full nodes with simulated disks and a simulated network.
//
// Translates each model action into script steps.
//
// The simulator's network still carries messages that the model pruned because no node would react
// to them. The script drops such a message when it is queued ahead of one that must be delivered.
#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/raft/events.hpp"
#include "sim/scenario/file/migrate.hpp"
#include "sim/search/exhaustive/replay.hpp"

namespace snowflk::sim::exhaustive {
namespace {

using Json = nlohmann::ordered_json;

const char* message_kind_name(MessageKind kind) {
  switch (kind) {
    case MessageKind::request_vote: return "request_vote";
    case MessageKind::request_vote_reply: return "request_vote_reply";
    case MessageKind::append: return "append_entries";
    case MessageKind::append_reply: return "append_entries_reply";
  }
  return "any";
}

// Milliseconds: the shortest and the longest election timeout of the nodes that run the script.
constexpr u32 kScriptElectionTimeoutMinMs = 150;
constexpr u32 kScriptElectionTimeoutMaxMs = 300;
// Waits, with a margin, for leader stickiness to expire (the minimum election timeout) and for a
// leader's quorum check to fail (the maximum).
constexpr u32 kStickinessWaitMs = kScriptElectionTimeoutMinMs + 50;
constexpr u32 kQuorumLossWaitMs = kScriptElectionTimeoutMaxMs + 100;
// A node whose disk has stalled for this long neither starts an election nor remains leader.
constexpr u32 kDiskTimeoutMs = kScriptElectionTimeoutMaxMs * 2;

/// Returns true if a non-leader receives a RequestVote with a higher term. It would ignore the
/// request if it had recently heard from a leader.
bool is_higher_term_vote_request(const ReplayStep& step) {
  const Action& action = step.action;
  const ModelMessage& m = step.before.links[action.other][action.node].at[action.position];
  const ModelNode& node = step.before.nodes[action.node];
  return m.kind == MessageKind::request_vote && m.term > node.now.term && !is_leader(node);
}

std::string format_link_name(u32 from, u32 to) { return fmt::format("{}->{}", from + 1, to + 1); }

class ScriptBuilder {
 public:
  explicit ScriptBuilder(u8 nodes) : nodes_(nodes) { begin(); }

  /// Appends the script steps for one action. Returns false, and sets `error()`, if no script
  /// can express it.
  bool add(const ReplayStep& step) {
    note_ = describe_step(step);
    emit_action(step);
    check_disk_timeout(step);
    track_messages(step);
    return error_.empty();
  }
  [[nodiscard]] const std::vector<Json>& steps() const { return steps_; }
  [[nodiscard]] const std::string& error() const { return error_; }

 private:
  struct InFlightMessage {
    u32 number = 0;
    ModelMessage message;
  };
  struct LinkQueue {
    std::vector<InFlightMessage>
        simulated_messages;                     // messages on the simulated link, oldest first
    std::vector<u32> unpruned_message_numbers;  // those that are also on the model's link
  };

  void begin();
  void emit(const Json& step);
  void wait_until_idle();
  void advance_time(u32 milliseconds);
  void fire_timer(u32 node);
  void emit_action(const ReplayStep& step);
  void check_disk_timeout(const ReplayStep& step);
  void campaign(const ReplayStep& step);
  void exchange_pre_vote(u32 candidate, u32 asked);
  void step_down(u32 node);
  void crash(const ReplayStep& step);
  void restart_if_down(const ModelState& before, u32 node);
  void emit_message_step(const ReplayStep& step);
  void drop_older_messages(LinkQueue& queue, const InFlightMessage& target, const Json& link_json);
  void track_messages(const ReplayStep& step);
  static void remove_pruned(LinkQueue& queue, const ModelState::Link& link);

  u8 nodes_;
  std::vector<Json> steps_;
  std::array<std::array<LinkQueue, kNodesMax>, kNodesMax> link_queues_;
  u32 last_message_number_ = 0;
  // Per node: messages that wait for a sync which does not complete before the crash.
  std::array<std::vector<SentMessage>, kNodesMax> awaiting_sync_;
  // Per node: an upper bound on how long its disk has been held, in milliseconds.
  std::array<u32, kNodesMax> disk_stalled_ms_{};
  std::string note_;
  std::string error_;
};

void ScriptBuilder::emit(const Json& step) {
  Json annotated_step;
  if (!note_.empty()) annotated_step["note"] = std::exchange(note_, {});
  annotated_step.update(step);
  steps_.push_back(std::move(annotated_step));
}

void ScriptBuilder::wait_until_idle() {
  const Json step{{"until", "idle"}};
  if (steps_.empty() || steps_.back() != step) emit(step);
}

void ScriptBuilder::advance_time(u32 milliseconds) {
  emit({{"run", fmt::format("{}ms", milliseconds)}});
  for (u32& stalled_ms : disk_stalled_ms_) stalled_ms += milliseconds;
}

/// Moves the clock of `node` to its next deadline.
void ScriptBuilder::fire_timer(u32 node) {
  emit({{"campaign", node + 1}});
  disk_stalled_ms_[node] += kScriptElectionTimeoutMaxMs;
}

void ScriptBuilder::begin() {
  Json roles;
  for (u32 node = 0; node < nodes_; ++node) roles[std::to_string(node + 1)] = "follower";
  emit({{"until", {{"role", roles}}}});
  wait_until_idle();
  for (const char* message_type :
       {"pre_vote", "pre_vote_reply", "request_vote", "request_vote_reply", "append_entries",
        "append_entries_reply"}) {
    emit({{"hold", message_type}});
  }
}

void ScriptBuilder::emit_action(const ReplayStep& step) {
  const Action& action = step.action;
  const u32 node = action.node;
  if (action.kind == ActionKind::crash_losing_unsynced ||
      action.kind == ActionKind::crash_keeping_unsynced) {
    return crash(step);
  }
  if (action.kind == ActionKind::lose_at_down_node || action.kind == ActionKind::drop) {
    return emit_message_step(step);
  }
  restart_if_down(step.before, node);
  if (action.stays_unsynced) {
    emit({{"hold_disk", node + 1}});
    disk_stalled_ms_[node] = 0;
  }
  switch (action.kind) {
    case ActionKind::campaign: campaign(step); break;
    case ActionKind::heartbeat: fire_timer(node); break;
    case ActionKind::propose: emit({{"propose", {"SET", "x", 1}}, {"to", node + 1}}); break;
    case ActionKind::deliver:
    case ActionKind::duplicate:
    case ActionKind::deliver_out_of_order:
      if (action.steps_down) step_down(node);
      if (!action.steps_down && is_higher_term_vote_request(step)) advance_time(kStickinessWaitMs);
      emit_message_step(step);
      break;
    case ActionKind::crash_losing_unsynced:
    case ActionKind::crash_keeping_unsynced:
    case ActionKind::lose_at_down_node:
    case ActionKind::change:
    case ActionKind::drop: break;
  }
  wait_until_idle();
}

/// The model has no clocks, so a disk can stall indefinitely. Reports an error if a full node would
/// have hit its disk timeout by this step.
void ScriptBuilder::check_disk_timeout(const ReplayStep& step) {
  const u32 node = step.action.node;
  const ModelNode& before = step.before.nodes[node];
  const bool is_campaign = step.action.kind == ActionKind::campaign;
  if (before.down != 0 || before.has_unsynced == 0 || (!is_campaign && !is_leader(before))) return;
  if (disk_stalled_ms_[node] < kDiskTimeoutMs) return;
  error_ = fmt::format(
      "n{} {} although its disk has been stalled for two election timeouts, which a full node "
      "never does",
      node + 1, is_campaign ? "campaigns" : "leads");
}

/// Makes a leader step down: lets more than an election timeout pass without replies, then fires
/// its timer.
void ScriptBuilder::step_down(u32 node) {
  advance_time(kQuorumLossWaitMs);
  fire_timer(node);
  wait_until_idle();
}

void ScriptBuilder::campaign(const ReplayStep& step) {
  const Action& action = step.action;
  for (u32 asked = 0; asked < nodes_; ++asked) {
    if ((action.asked >> asked & 1U) == 0) continue;
    restart_if_down(step.before, asked);
    const ModelNode& other = step.before.nodes[asked];
    if (is_leader(other) && other.now.term <= step.before.nodes[action.node].now.term) {
      step_down(asked);
    }
  }
  advance_time(action.steps_down ? kQuorumLossWaitMs : kStickinessWaitMs);
  if (action.steps_down) emit({{"campaign", action.node + 1}});  // The leader steps down.
  fire_timer(action.node);
  wait_until_idle();
  for (u32 asked = 0; asked < nodes_; ++asked) {
    if ((action.asked >> asked & 1U) != 0) exchange_pre_vote(action.node, asked);
  }
}

void ScriptBuilder::exchange_pre_vote(u32 candidate, u32 asked) {
  emit({{"deliver", "pre_vote"}, {"link", format_link_name(candidate, asked)}, {"newest", true}});
  wait_until_idle();
  emit({{"deliver", "pre_vote_reply"},
        {"link", format_link_name(asked, candidate)},
        {"newest", true}});
  wait_until_idle();
}

/// Restarts a crashed node; it stays down until it is needed.
void ScriptBuilder::restart_if_down(const ModelState& before, u32 node) {
  if (before.nodes[node].down == 0) return;
  emit({{"restart", node + 1}});
  emit({{"until", {{"role", {{std::to_string(node + 1), "follower"}}}}}});
  wait_until_idle();
}

void ScriptBuilder::crash(const ReplayStep& step) {
  const u32 node = step.action.node;
  if (step.before.nodes[node].down != 0) restart_if_down(step.before, node);
  if (step.action.kind == ActionKind::crash_keeping_unsynced) {
    // Let the pending writes complete, then drop the messages that this releases.
    emit({{"release_disk", node + 1}});
    wait_until_idle();
    emit({{"crash", node + 1}});
    for (const SentMessage& sent : awaiting_sync_[node]) {
      emit({{"drop", message_kind_name(sent.message.kind)},
            {"link", format_link_name(node, sent.to)},
            {"newest", true}});
    }
  } else {
    emit({{"power_cut", node + 1}, {"unsynced", "lost"}});
    if (step.before.nodes[node].has_unsynced != 0) emit({{"release_disk", node + 1}});
  }
  awaiting_sync_[node].clear();
}

/// Delivers, duplicates or drops the message that the action is about.
void ScriptBuilder::emit_message_step(const ReplayStep& step) {
  const Action& action = step.action;
  LinkQueue& queue = link_queues_[action.other][action.node];
  const u32 number = queue.unpruned_message_numbers[action.position];
  const auto at = std::ranges::find(queue.simulated_messages, number, &InFlightMessage::number);
  const InFlightMessage target = *at;
  const auto same_kind = [&](const InFlightMessage& other) {
    return other.message.kind == target.message.kind;
  };
  const bool is_duplicate = action.kind == ActionKind::duplicate;
  const bool lost = action.kind == ActionKind::lose_at_down_node || action.kind == ActionKind::drop;
  const Json link_json{{"link", format_link_name(action.other, action.node)}};
  const char* message_type = message_kind_name(target.message.kind);
  const bool newest = std::none_of(at + 1, queue.simulated_messages.end(), same_kind);
  if (is_duplicate || !newest) drop_older_messages(queue, target, link_json);
  Json json_step{{lost ? "drop" : is_duplicate ? "duplicate" : "deliver", message_type}};
  json_step.update(link_json);
  if (newest && !is_duplicate) json_step["newest"] = true;
  emit(json_step);
  std::erase_if(queue.simulated_messages,
                [&](const InFlightMessage& other) { return other.number == number; });
  if (is_duplicate) {
    queue.simulated_messages.push_back(target);
  } else {
    queue.unpruned_message_numbers.erase(queue.unpruned_message_numbers.begin() + action.position);
  }
}

/// Drops the older messages of the same type. Fails unless the model has pruned all of them.
void ScriptBuilder::drop_older_messages(LinkQueue& queue, const InFlightMessage& target,
                                        const Json& link_json) {
  for (std::size_t at = 0; queue.simulated_messages[at].number != target.number;) {
    const InFlightMessage& older = queue.simulated_messages[at];
    if (older.message.kind != target.message.kind) {
      at += 1;
      continue;
    }
    if (std::ranges::find(queue.unpruned_message_numbers, older.number) !=
        queue.unpruned_message_numbers.end()) {
      error_ =
          "the counterexample delivers a message that is neither the oldest nor the newest of its "
          "type on its link, which a script cannot express";
      return;
    }
    Json json_step{{"drop", message_kind_name(target.message.kind)}};
    json_step.update(link_json);
    emit(json_step);
    queue.simulated_messages.erase(queue.simulated_messages.begin() +
                                   static_cast<std::ptrdiff_t>(at));
  }
}

/// Adds the step's messages to their links, and records which ones the model has pruned.
void ScriptBuilder::track_messages(const ReplayStep& step) {
  for (const SentMessage& sent : step.sent) {
    if (sent.is_held_until_crash) {
      awaiting_sync_[sent.from].push_back(sent);
      continue;
    }
    LinkQueue& queue = link_queues_[sent.from][sent.to];
    last_message_number_ += 1;
    queue.simulated_messages.push_back({.number = last_message_number_, .message = sent.message});
    queue.unpruned_message_numbers.push_back(last_message_number_);
  }
  for (u32 from = 0; from < nodes_; ++from) {
    for (u32 to = 0; to < nodes_; ++to) {
      remove_pruned(link_queues_[from][to], step.after.links[from][to]);
    }
  }
}

void ScriptBuilder::remove_pruned(LinkQueue& queue, const ModelState::Link& link) {
  u8 matched_count = 0;
  std::erase_if(queue.unpruned_message_numbers, [&](u32 number) {
    const auto at = std::ranges::find(queue.simulated_messages, number, &InFlightMessage::number);
    if (matched_count == link.size || link.at[matched_count] != at->message) return true;
    matched_count = static_cast<u8>(matched_count + 1);
    return false;
  });
}

/// Formats a step as one line of JSON, in the style of handwritten scenarios.
std::string step_as_json_line(const Json& step) {
  std::string line;
  for (const auto& [key, value] : step.items()) {
    line += fmt::format("{}\"{}\": {}", line.empty() ? "" : ", ", key, value.dump());
  }
  return "    {" + line + "}";
}

std::string lines_of(const std::vector<Json>& steps) {
  std::string lines;
  for (const Json& step : steps) lines += (lines.empty() ? "" : ",\n") + step_as_json_line(step);
  return lines;
}

}  // namespace

std::expected<std::string, std::string> scenario_of(const Bounds& bounds, const Replay& replay) {
  // Full nodes exchange additional membership messages that the model omits.
  const auto is_membership_change = [](const ReplayStep& step) {
    return step.action.kind == ActionKind::change;
  };
  if (bounds.joining_nodes > 0 || std::ranges::any_of(replay.steps, is_membership_change)) {
    return std::unexpected(
        "a counterexample with joining nodes or a membership change cannot be replayed");
  }
  ScriptBuilder script{bounds.nodes};
  for (const ReplayStep& step : replay.steps) {
    if (!script.add(step)) return std::unexpected(script.error());
  }
  const Json story = fmt::format("Found by sim explore --exhaustive with {}. {}: {}.",
                                 print(bounds), replay.property, replay.sentence);
  return fmt::format(
      "{{\n  \"format\": {},\n  \"story\": {},\n  \"nodes\": {},\n  \"manual\": [\"timers\"],\n"
      "  \"node\": {{\"election_timeout_min\": \"{}ms\", \"election_timeout_max\": \"{}ms\",\n"
      "           \"heartbeat_interval\": \"{}ms\", \"entries_per_message_max\": {}}},\n"
      "  \"script\": [\n{}\n  ],\n"
      "  \"expect\": {{\"leaders_per_term_max\": 1}}\n}}\n",
      scenario::kScenarioFormat, story.dump(), bounds.nodes, kScriptElectionTimeoutMinMs,
      kScriptElectionTimeoutMaxMs, kScriptElectionTimeoutMinMs / 3, bounds.entries_per_message,
      lines_of(script.steps()));
}

}  // namespace snowflk::sim::exhaustive
