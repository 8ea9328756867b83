// Translates each model action into script steps.
//
// The simulator's network still carries messages that the model pruned because no node would react
// to them. The script drops such a message when it is queued ahead of one that must be delivered.
#include "sim/search/exhaustive/script.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/raft/events.hpp"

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
constexpr u32 kTimeoutMin = 150;
constexpr u32 kTimeoutMax = 300;
// Waits, with a margin, for leader stickiness to expire (the minimum election timeout) and for a
// leader's quorum check to fail (the maximum).
constexpr u32 kStickinessWaitMs = kTimeoutMin + 50;
constexpr u32 kQuorumLossWaitMs = kTimeoutMax + 100;
// A node whose disk has stalled for this long neither starts an election nor remains leader.
constexpr u32 kDiskTimeout = kTimeoutMax * 2;

/// Returns true if a non-leader receives a RequestVote with a higher term. It would ignore the
/// request if it had recently heard from a leader.
bool asks_in_newer_term(const ReplayStep& step) {
  const Action& action = step.action;
  const ModelMessage& m = step.before.links[action.other][action.node].at[action.position];
  const ModelNode& node = step.before.nodes[action.node];
  return m.kind == MessageKind::request_vote && m.term > node.now.term && !leads(node);
}

std::string link_of(u32 from, u32 to) { return fmt::format("{}->{}", from + 1, to + 1); }

class Script {
 public:
  explicit Script(u8 nodes) : nodes_(nodes) { begin(); }

  /// Appends the script steps for one action. Returns false, and sets `error()`, if no script
  /// can express it.
  bool add(const ReplayStep& step) {
    note_ = describe_step(step);
    act(step);
    check_disk_timeout(step);
    track_messages(step);
    return error_.empty();
  }
  [[nodiscard]] const std::vector<Json>& steps() const { return steps_; }
  [[nodiscard]] const std::string& error() const { return error_; }

 private:
  struct OnWire {
    u32 number = 0;
    ModelMessage message;
  };
  struct Wire {
    std::vector<OnWire> real;   // messages on the simulated link, oldest first
    std::vector<u32> in_order;  // numbers of the messages that the model has not pruned
  };

  void begin();
  void emit(const Json& step);
  void settle();
  void advance_time(u32 milliseconds);
  void time_out(u32 node);
  void act(const ReplayStep& step);
  void check_disk_timeout(const ReplayStep& step);
  void campaign(const ReplayStep& step);
  void ask(u32 asker, u32 asked);
  void step_down(u32 node);
  void crash(const ReplayStep& step);
  void restart_if_down(const ModelState& before, u32 node);
  void take(const ReplayStep& step);
  void make_oldest(Wire& wire, const OnWire& wanted, const Json& where);
  void track_messages(const ReplayStep& step);
  static void forget(Wire& wire, const ModelState::Link& link);

  u8 nodes_;
  std::vector<Json> steps_;
  std::array<std::array<Wire, kNodesMax>, kNodesMax> wires_;
  u32 last_number_ = 0;
  // Per node: messages that wait for a sync which does not complete before the crash.
  std::array<std::vector<Sent>, kNodesMax> awaiting_sync_;
  // Per node: an upper bound on how long its disk has been held, in milliseconds.
  std::array<u32, kNodesMax> disk_waits_{};
  std::string note_;
  std::string error_;
};

void Script::emit(const Json& step) {
  Json whole;
  if (!note_.empty()) whole["note"] = std::exchange(note_, {});
  whole.update(step);
  steps_.push_back(std::move(whole));
}

void Script::settle() {
  const Json step{{"until", "idle"}};
  if (steps_.empty() || steps_.back() != step) emit(step);
}

void Script::advance_time(u32 milliseconds) {
  emit({{"run", fmt::format("{}ms", milliseconds)}});
  for (u32& waits : disk_waits_) waits += milliseconds;
}

/// Moves the clock of `node` to its next deadline.
void Script::time_out(u32 node) {
  emit({{"campaign", node + 1}});
  disk_waits_[node] += kTimeoutMax;
}

void Script::begin() {
  Json roles;
  for (u32 node = 0; node < nodes_; ++node) roles[std::to_string(node + 1)] = "follower";
  emit({{"until", {{"role", roles}}}});
  settle();
  for (const char* word : {"pre_vote", "pre_vote_reply", "request_vote", "request_vote_reply",
                           "append_entries", "append_entries_reply"}) {
    emit({{"hold", word}});
  }
}

void Script::act(const ReplayStep& step) {
  const Action& action = step.action;
  const u32 node = action.node;
  if (action.kind == ActionKind::crash_losing_unsynced ||
      action.kind == ActionKind::crash_keeping_unsynced) {
    return crash(step);
  }
  if (action.kind == ActionKind::lose || action.kind == ActionKind::drop) return take(step);
  restart_if_down(step.before, node);
  if (action.stays_unsynced) {
    emit({{"hold_disk", node + 1}});
    disk_waits_[node] = 0;
  }
  switch (action.kind) {
    case ActionKind::campaign: campaign(step); break;
    case ActionKind::heartbeat: time_out(node); break;
    case ActionKind::propose: emit({{"propose", {"SET", "x", 1}}, {"to", node + 1}}); break;
    case ActionKind::deliver:
    case ActionKind::duplicate:
    case ActionKind::overtake:
      if (action.steps_down) step_down(node);
      if (!action.steps_down && asks_in_newer_term(step)) advance_time(kStickinessWaitMs);
      take(step);
      break;
    case ActionKind::crash_losing_unsynced:
    case ActionKind::crash_keeping_unsynced:
    case ActionKind::lose:
    case ActionKind::change:
    case ActionKind::drop: break;
  }
  settle();
}

/// The model has no clocks, so a disk can stall indefinitely. Reports an error if a full node would
/// have hit its disk timeout by this step.
void Script::check_disk_timeout(const ReplayStep& step) {
  const u32 node = step.action.node;
  const ModelNode& before = step.before.nodes[node];
  const bool is_campaign = step.action.kind == ActionKind::campaign;
  if (before.down != 0 || before.has_unsynced == 0 || (!is_campaign && !leads(before))) return;
  if (disk_waits_[node] < kDiskTimeout) return;
  error_ = fmt::format("n{} {} while its disk has completed nothing for two election timeouts",
                       node + 1, is_campaign ? "campaigns" : "leads");
}

/// Makes a leader step down: lets more than an election timeout pass without replies, then fires
/// its timer.
void Script::step_down(u32 node) {
  advance_time(kQuorumLossWaitMs);
  time_out(node);
  settle();
}

void Script::campaign(const ReplayStep& step) {
  const Action& action = step.action;
  for (u32 asked = 0; asked < nodes_; ++asked) {
    if ((action.asked >> asked & 1U) == 0) continue;
    restart_if_down(step.before, asked);
    const ModelNode& other = step.before.nodes[asked];
    if (leads(other) && other.now.term <= step.before.nodes[action.node].now.term) {
      step_down(asked);
    }
  }
  advance_time(action.steps_down ? kQuorumLossWaitMs : kStickinessWaitMs);
  if (action.steps_down) emit({{"campaign", action.node + 1}});  // The leader steps down.
  time_out(action.node);
  settle();
  for (u32 asked = 0; asked < nodes_; ++asked) {
    if ((action.asked >> asked & 1U) != 0) ask(action.node, asked);
  }
}

void Script::ask(u32 asker, u32 asked) {
  emit({{"deliver", "pre_vote"}, {"link", link_of(asker, asked)}, {"newest", true}});
  settle();
  emit({{"deliver", "pre_vote_reply"}, {"link", link_of(asked, asker)}, {"newest", true}});
  settle();
}

/// Restarts a crashed node; it stays down until it is needed.
void Script::restart_if_down(const ModelState& before, u32 node) {
  if (before.nodes[node].down == 0) return;
  emit({{"restart", node + 1}});
  emit({{"until", {{"role", {{std::to_string(node + 1), "follower"}}}}}});
  settle();
}

void Script::crash(const ReplayStep& step) {
  const u32 node = step.action.node;
  if (step.before.nodes[node].down != 0) restart_if_down(step.before, node);
  if (step.action.kind == ActionKind::crash_keeping_unsynced) {
    // Let the pending writes complete, then drop the messages that this releases.
    emit({{"release_disk", node + 1}});
    settle();
    emit({{"crash", node + 1}});
    for (const Sent& sent : awaiting_sync_[node]) {
      emit({{"drop", message_kind_name(sent.message.kind)},
            {"link", link_of(node, sent.to)},
            {"newest", true}});
    }
  } else {
    emit({{"power_cut", node + 1}, {"unsynced", "lost"}});
    if (step.before.nodes[node].has_unsynced != 0) emit({{"release_disk", node + 1}});
  }
  awaiting_sync_[node].clear();
}

/// Delivers, duplicates or drops the message that the action is about.
void Script::take(const ReplayStep& step) {
  const Action& action = step.action;
  Wire& wire = wires_[action.other][action.node];
  const u32 number = wire.in_order[action.position];
  const auto at = std::ranges::find(wire.real, number, &OnWire::number);
  const OnWire wanted = *at;
  const auto same_kind = [&](const OnWire& other) {
    return other.message.kind == wanted.message.kind;
  };
  const bool doubled = action.kind == ActionKind::duplicate;
  const bool lost = action.kind == ActionKind::lose || action.kind == ActionKind::drop;
  const Json where{{"link", link_of(action.other, action.node)}};
  const char* word = message_kind_name(wanted.message.kind);
  const bool newest = std::none_of(at + 1, wire.real.end(), same_kind);
  if (doubled || !newest) make_oldest(wire, wanted, where);
  Json order{{lost ? "drop" : doubled ? "duplicate" : "deliver", word}};
  order.update(where);
  if (newest && !doubled) order["newest"] = true;
  emit(order);
  std::erase_if(wire.real, [&](const OnWire& other) { return other.number == number; });
  if (doubled) {
    wire.real.push_back(wanted);
  } else {
    wire.in_order.erase(wire.in_order.begin() + action.position);
  }
}

/// Drops the older messages of the same type. Fails unless the model has pruned all of them.
void Script::make_oldest(Wire& wire, const OnWire& wanted, const Json& where) {
  for (std::size_t at = 0; wire.real[at].number != wanted.number;) {
    const OnWire& older = wire.real[at];
    if (older.message.kind != wanted.message.kind) {
      at += 1;
      continue;
    }
    if (std::ranges::find(wire.in_order, older.number) != wire.in_order.end()) {
      error_ = "a message is delivered that is neither the oldest nor the newest of its kind";
      return;
    }
    Json order{{"drop", message_kind_name(wanted.message.kind)}};
    order.update(where);
    emit(order);
    wire.real.erase(wire.real.begin() + static_cast<std::ptrdiff_t>(at));
  }
}

/// Adds the step's messages to their links, and records which ones the model has pruned.
void Script::track_messages(const ReplayStep& step) {
  for (const Sent& sent : step.sent) {
    if (sent.never_released) {
      awaiting_sync_[sent.from].push_back(sent);
      continue;
    }
    Wire& wire = wires_[sent.from][sent.to];
    last_number_ += 1;
    wire.real.push_back({.number = last_number_, .message = sent.message});
    wire.in_order.push_back(last_number_);
  }
  for (u32 from = 0; from < nodes_; ++from) {
    for (u32 to = 0; to < nodes_; ++to) forget(wires_[from][to], step.after.links[from][to]);
  }
}

void Script::forget(Wire& wire, const ModelState::Link& link) {
  u8 matched = 0;
  std::erase_if(wire.in_order, [&](u32 number) {
    const auto at = std::ranges::find(wire.real, number, &OnWire::number);
    if (matched == link.size || link.at[matched] != at->message) return true;
    matched = static_cast<u8>(matched + 1);
    return false;
  });
}

/// Formats a step as one line of JSON, in the style of handwritten scenarios.
std::string line_of(const Json& step) {
  std::string line;
  for (const auto& [key, value] : step.items()) {
    line += fmt::format("{}\"{}\": {}", line.empty() ? "" : ", ", key, value.dump());
  }
  return "    {" + line + "}";
}

std::string lines_of(const std::vector<Json>& steps) {
  std::string lines;
  for (const Json& step : steps) lines += (lines.empty() ? "" : ",\n") + line_of(step);
  return lines;
}

}  // namespace

std::expected<std::string, std::string> scenario_of(const Bounds& bounds, const Replay& replay) {
  // Full nodes exchange additional membership messages that the model omits.
  const auto is_change = [](const ReplayStep& step) {
    return step.action.kind == ActionKind::change;
  };
  if (bounds.joining_nodes > 0 || std::ranges::any_of(replay.steps, is_change)) {
    return std::unexpected("a path with joining nodes or a membership change cannot be replayed");
  }
  Script script{bounds.nodes};
  for (const ReplayStep& step : replay.steps) {
    if (!script.add(step)) return std::unexpected(script.error());
  }
  const Json story = fmt::format("Found by sim explore --exhaustive with {}. {}: {}.",
                                 print(bounds), replay.property, replay.sentence);
  return fmt::format(
      "{{\n  \"story\": {},\n  \"nodes\": {},\n  \"by_hand\": [\"timers\"],\n"
      "  \"node\": {{\"entries_per_message_max\": {}}},\n  \"script\": [\n{}\n  ],\n"
      "  \"expect\": {{\"leaders_per_term_max\": 1}}\n}}\n",
      story.dump(), bounds.nodes, bounds.entries_per_message, lines_of(script.steps()));
}

}  // namespace snowflk::sim::exhaustive
