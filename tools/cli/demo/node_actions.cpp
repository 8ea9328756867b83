#include "tools/cli/demo/node_actions.hpp"

#include <signal.h>

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "tools/cli/demo/flip_byte.hpp"
#include "tools/cli/demo/node_call.hpp"

namespace snowflk::host::cli {
namespace {

using real::LocalNode;

constexpr int kKillMilliseconds = 3000;
/// `member add` fails if the joining node has not connected within three seconds, so retry it.
constexpr unsigned kAddTriesMax = 3;

}  // namespace

NodeActions::NodeActions(real::LocalCluster& cluster, Recording& recording, Witness& witness,
                         Teller& teller, std::string program, const std::string& directory)
    : cluster_(cluster),
      recording_(recording),
      witness_(witness),
      teller_(teller),
      program_(std::move(program)),
      change_log_(directory + "/member.log") {}

NodeActions::~NodeActions() {
  std::error_code ignored;
  std::filesystem::remove(change_log_, ignored);
}

const std::map<std::string_view, NodeActions::Action>& NodeActions::actions() {
  static const std::map<std::string_view, Action> kActions{
      {"kill", {Needs::running, &NodeActions::kill}},
      {"restart", {Needs::down, &NodeActions::restart}},
      {"pause", {Needs::running, &NodeActions::pause}},
      {"resume", {Needs::running, &NodeActions::resume}},
      {"cut", {Needs::running, &NodeActions::cut}},
      {"join", {Needs::running, &NodeActions::join}},
      {"flip", {Needs::down, &NodeActions::flip}},
      {"transfer", {Needs::running, &NodeActions::transfer}},
      {"remove", {Needs::nothing, &NodeActions::remove}},
  };
  return kActions;
}

bool NodeActions::knows(std::string_view word) { return actions().contains(word); }

void NodeActions::act(std::string_view word, LocalNode& node) {
  const Action& action = actions().at(word);
  if (node.removed) return tell("refused", node, "was removed from the cluster");
  if (action.needs == (node.running() ? Needs::down : Needs::running)) {
    return tell("refused", node, node.running() ? "is running; kill it first" : "is not running");
  }
  (this->*action.act)(node);
}

// ---- Reporting --------------------------------------------------------------------------------

void NodeActions::note(LocalNode& node, Deed deed, const std::string& phrase) {
  recording_.note(node.id, deed, phrase);
  recording_.announce(fmt::format("n{} {}.", node.id.value, phrase));
  if (deed == Deed::ended || deed == Deed::paused || deed == Deed::cut_off) witness_.watch_out();
}

/// Reports an event on the web page and the terminal. `advice` goes only to the terminal.
void NodeActions::tell(std::string_view event, LocalNode& node, const std::string& phrase,
                       const std::string& advice) {
  recording_.announce(fmt::format("n{} {}.", node.id.value, phrase));
  teller_.event(event, node, fmt::format("node {} {}{}", node.id.value, phrase, advice));
}

void NodeActions::refuse(const std::string& sentence) {
  recording_.announce(fmt::format("Refused: {}.", sentence));
  teller_.event("refused", sentence);
}

// ---- One node ---------------------------------------------------------------------------------

void NodeActions::kill(LocalNode& node) {
  witness_.watch_out();
  node.process->signal(SIGKILL);
  node.process->wait(kKillMilliseconds);
  look_at_children();
}

void NodeActions::restart(LocalNode& node) {
  note(node, Deed::started, "was restarted");
  if (auto started = cluster_.start(node); !started) {
    note(node, Deed::ended, "could not be started");
    return complain(started.error().text);
  }
  teller_.event(
      "restarted", node,
      fmt::format("node {} was restarted; kill -9 {}", node.id.value, node.process->id()));
}

void NodeActions::pause(LocalNode& node) {
  node.process->signal(SIGSTOP);
  note(node, Deed::paused, "is paused");
  tell("paused", node, "is paused");
}

void NodeActions::resume(LocalNode& node) {
  note(node, Deed::resumed, "is running again");
  tell("resumed", node, "is running again");
  node.process->signal(SIGCONT);
}

void NodeActions::cut(LocalNode& node) {
  node.process->signal(SIGUSR1);
  note(node, Deed::cut_off, "is cut off from the others");
  tell("cut", node, "is cut off from the others, not from clients");
}

void NodeActions::join(LocalNode& node) {
  note(node, Deed::joined, "reaches the others again");
  tell("joined", node, "reaches the others again");
  node.process->signal(SIGUSR2);
}

void NodeActions::flip(LocalNode& node) {
  if (std::ranges::count(cluster_.nodes(), false, &LocalNode::removed) == 1) {
    return tell("refused", node, "is left as it is: no other member has a copy for the repair");
  }
  const auto flipped = flip_byte_of_log(node.data);
  if (!flipped) return tell("refused", node, "is left as it is: " + flipped.error().text);
  const std::string phrase = fmt::format("has a flipped byte in entry {}", flipped->index);
  const std::string place =
      fmt::format(" ({}, offset {})", bitcask::file_name(flipped->file), flipped->offset);
  recording_.note_damage(node.id, flipped->file, flipped->index, phrase + place);
  tell("flipped", node, phrase + " of its log", place + "; restart it to see the repair");
}

void NodeActions::look_at_children() {
  for (LocalNode& node : cluster_.nodes()) {
    const auto end = node.process ? node.process->ended() : std::nullopt;
    if (!end) continue;
    node.process.reset();
    // Unless the node was killed, its last log line explains the exit.
    const bool killed = end->signal == SIGKILL || end->signal == SIGTERM;
    const std::string phrase = phrase_end(*end) + (killed ? "" : " (" + last_line(node.log) + ")");
    note(node, Deed::ended, phrase);
    tell("ended", node, phrase, fmt::format("; 'restart {}' starts it again", node.id.value));
  }
  if (!change_ || !change_->process) return;
  const auto how = change_->process->ended();
  if (!how) return;
  end(*std::exchange(change_, std::nullopt), *how);
}

// ---- Membership -------------------------------------------------------------------------------

/// The leader, or else any running voter. Skips partitioned nodes.
std::optional<NodeView> NodeActions::member_to_ask() const {
  if (const auto leader = recording_.leader(); leader && !leader->cut_off) return leader;
  for (const NodeView& node : recording_.nodes()) {
    if (node.has_voted && !node.stands_still() && !node.cut_off) return node;
  }
  return std::nullopt;
}

bool NodeActions::may_change() {
  if (change_) {
    refuse(fmt::format("'{} {}' is still in progress", change_->verb, change_->node.value));
  } else if (!member_to_ask()) {
    refuse("no member is both running and connected to its peers");
  } else {
    return true;
  }
  return false;
}

void NodeActions::transfer(LocalNode& node) {
  if (!may_change()) return;
  recording_.announce(fmt::format("Transferring leadership to n{}.", node.id.value));
  witness_.watch_out();
  begin({.verb = "transfer", .node = node.id});
}

void NodeActions::remove(LocalNode& node) {
  if (!may_change()) return;
  recording_.announce(fmt::format("n{} is being removed.", node.id.value));
  begin({.verb = "remove", .node = node.id});
}

/// Returns the node left over from a failed `add`, or else creates a new one.
real::Result<LocalNode*> NodeActions::newcomer() {
  const std::vector<NodeView> nodes = recording_.nodes();
  LocalNode& last = cluster_.nodes().back();
  if (last.joins && !last.removed && last.id != added_ && !nodes.back().has_voted) return &last;
  if (last.id.value >= kDemoNodesMax) {
    return real::fail(
        fmt::format("the demo supports node ids 1 to {}, and ids are never reused", kDemoNodesMax));
  }
  auto node = cluster_.add();
  if (node) recording_.introduce(**node);
  return node;
}

void NodeActions::add_member() {
  if (!may_change()) return;
  const auto chosen = newcomer();
  if (!chosen) return refuse(chosen.error().text);
  LocalNode* node = *chosen;
  if (!node->running()) {
    note(*node, Deed::started, "starts with an empty directory, and is added as a learner");
    const auto joined = cluster_.join(*node, member_to_ask().value_or(NodeView{}).port);
    if (!joined) {
      note(*node, Deed::ended, "could not be started");
      return refuse(joined.error().text);
    }
  }
  begin({.verb = "add", .node = node->id});
}

void NodeActions::begin(Change change) {
  std::error_code ignored;
  std::filesystem::remove(change_log_, ignored);
  const auto member = member_to_ask();
  if (!member) return refuse("no member is both running and connected to its peers");
  auto process = real::Process::start(
      {program_, "member", std::string{change.verb}, std::to_string(change.node.value), "--at",
       fmt::format("127.0.0.1:{}", member->port), "--timeout", "10s", "--tls-ca",
       cluster_.nodes().front().authority},
      change_log_);
  if (!process) return refuse(process.error().text);
  change.process = std::move(*process);
  change_ = std::move(change);
}

void NodeActions::end(Change change, real::ProcessEnd how) {
  LocalNode& node = cluster_.nodes()[change.node.value - 1];
  const std::string said = last_line(change_log_);
  if (how.signal != 0 || how.exit_code != 0) {
    const bool may_be_late =
        change.verb == "add" && node.running() && how.exit_code == static_cast<int>(Exit::usage);
    if (may_be_late && ++change.tries <= kAddTriesMax) return begin(std::move(change));
    return refuse(fmt::format("{} {}: {}", change.verb, node.id.value, said));
  }
  if (change.verb == "add") {
    added_ = node.id;
    tell("added", node, "has caught up, and is a voter", "; " + redis_cli_for(node));
  } else if (change.verb == "remove") {
    cluster_.retire(node);
    note(node, Deed::removed, "was removed from the cluster");
    tell("removed", node, "was removed from the cluster");
  } else {  // The demo's client announces the new leader.
    teller_.event("transferred", node, fmt::format("node {} is the leader", node.id.value));
  }
}

}  // namespace snowflk::host::cli
