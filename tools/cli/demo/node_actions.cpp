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

constexpr int kKillTimeoutMs = 3000;
/// `member add` fails if the joining node has not connected within three seconds, so retry it.
constexpr unsigned kAddTriesMax = 3;

}  // namespace

NodeActions::NodeActions(real::LocalCluster& cluster, ClusterRecorder& recorder,
                         MonitorClient& monitor, DemoPrinter& printer, std::string program,
                         const std::string& directory)
    : cluster_(cluster),
      recorder_(recorder),
      monitor_(monitor),
      printer_(printer),
      program_(std::move(program)),
      change_output_path_(directory + "/member.log") {}

NodeActions::~NodeActions() {
  std::error_code ignored;
  std::filesystem::remove(change_output_path_, ignored);
}

const std::map<std::string_view, NodeActions::Action>& NodeActions::actions() {
  static const std::map<std::string_view, Action> kActions{
      {"kill", {RequiredState::running, &NodeActions::kill}},
      {"restart", {RequiredState::down, &NodeActions::restart}},
      {"pause", {RequiredState::running, &NodeActions::pause}},
      {"resume", {RequiredState::running, &NodeActions::resume}},
      {"cut", {RequiredState::running, &NodeActions::isolate}},
      {"join", {RequiredState::running, &NodeActions::join}},
      {"flip", {RequiredState::down, &NodeActions::corrupt_log_byte}},
      {"transfer", {RequiredState::running, &NodeActions::transfer}},
      {"remove", {RequiredState::any_state, &NodeActions::remove}},
  };
  return kActions;
}

bool NodeActions::is_node_action(std::string_view word) { return actions().contains(word); }

void NodeActions::perform(std::string_view word, LocalNode& node) {
  const Action& action = actions().at(word);
  if (node.removed) return report("refused", node, "was removed from the cluster");
  if (action.required_state == (node.running() ? RequiredState::down : RequiredState::running)) {
    return report("refused", node, node.running() ? "is running; kill it first" : "is not running");
  }
  (this->*action.perform)(node);
}

// ---- Reporting --------------------------------------------------------------------------------

void NodeActions::record_transition(LocalNode& node, NodeTransition transition,
                                    const std::string& event_description) {
  recorder_.record_transition(node.id, transition, event_description);
  recorder_.set_banner(fmt::format("n{} {}.", node.id.value, event_description));
  if (transition == NodeTransition::ended || transition == NodeTransition::paused ||
      transition == NodeTransition::cut_off) {
    monitor_.expect_outage();
  }
}

/// Reports an event on the web page and the terminal. `advice` goes only to the terminal.
void NodeActions::report(std::string_view event, LocalNode& node,
                         const std::string& event_description, const std::string& advice) {
  recorder_.set_banner(fmt::format("n{} {}.", node.id.value, event_description));
  printer_.event(event, node,
                 fmt::format("node {} {}{}", node.id.value, event_description, advice));
}

void NodeActions::fail_with(const std::string& message_text) {
  recorder_.set_banner(fmt::format("Refused: {}.", message_text));
  printer_.event("refused", message_text);
}

// ---- One node ---------------------------------------------------------------------------------

void NodeActions::kill(LocalNode& node) {
  monitor_.expect_outage();
  node.process->signal(SIGKILL);
  node.process->wait(kKillTimeoutMs);
  reap_children();
}

void NodeActions::restart(LocalNode& node) {
  record_transition(node, NodeTransition::started, "was restarted");
  if (auto started = cluster_.start(node); !started) {
    record_transition(node, NodeTransition::ended, "could not be started");
    return print_error(started.error().text);
  }
  printer_.event(
      "restarted", node,
      fmt::format("node {} was restarted; kill -9 {}", node.id.value, node.process->id()));
}

void NodeActions::pause(LocalNode& node) {
  node.process->signal(SIGSTOP);
  record_transition(node, NodeTransition::paused, "is paused");
  report("paused", node, "is paused");
}

void NodeActions::resume(LocalNode& node) {
  const auto is_paused = [&](const NodeView& view) {
    return view.id == node.id && view.is_down_or_paused();
  };
  if (std::ranges::none_of(recorder_.nodes(), is_paused)) {
    node.process->signal(SIGCONT);  // The user may have sent SIGSTOP from a shell.
    return report("refused", node, "was not paused by the demo");
  }
  record_transition(node, NodeTransition::resumed, "is running again");
  report("resumed", node, "is running again");
  node.process->signal(SIGCONT);
}

void NodeActions::isolate(LocalNode& node) {
  node.process->signal(SIGUSR1);
  record_transition(node, NodeTransition::cut_off, "is cut off from the others");
  report("cut", node, "is cut off from the others, not from clients");
}

void NodeActions::join(LocalNode& node) {
  record_transition(node, NodeTransition::joined, "reaches the others again");
  report("joined", node, "reaches the others again");
  node.process->signal(SIGUSR2);
}

void NodeActions::corrupt_log_byte(LocalNode& node) {
  if (std::ranges::count(cluster_.nodes(), false, &LocalNode::removed) == 1) {
    return report("refused", node, "was not corrupted: no other member has a copy for the repair");
  }
  const auto flipped_byte = flip_byte_of_log(node.data);
  if (!flipped_byte) {
    return report("refused", node, "was not corrupted: " + flipped_byte.error().text);
  }
  const std::string event_description =
      fmt::format("has a flipped byte in entry {}", flipped_byte->index);
  const std::string location =
      fmt::format(" ({}, offset {})", bitcask::file_name(flipped_byte->file), flipped_byte->offset);
  recorder_.record_corruption(node.id, flipped_byte->file, flipped_byte->index,
                              event_description + location);
  report("flipped", node, event_description + " of its log",
         location + "; restart it to see the repair");
}

void NodeActions::reap_children() {
  for (LocalNode& node : cluster_.nodes()) {
    const auto end = node.process ? node.process->ended() : std::nullopt;
    if (!end) continue;
    node.process.reset();
    // Unless the node was killed, its last log line explains the exit.
    const bool killed = end->signal == SIGKILL || end->signal == SIGTERM;
    const std::string event_description =
        describe_exit(*end) + (killed ? "" : " (" + last_log_line(node.log) + ")");
    record_transition(node, NodeTransition::ended, event_description);
    report("ended", node, event_description,
           fmt::format("; 'restart {}' starts it again", node.id.value));
  }
  if (!pending_change_ || !pending_change_->process) return;
  const auto exit_status = pending_change_->process->ended();
  if (!exit_status) return;
  end(*std::exchange(pending_change_, std::nullopt), *exit_status);
}

// ---- Membership -------------------------------------------------------------------------------

/// The leader, or else any running voter. Skips partitioned nodes.
std::optional<NodeView> NodeActions::reachable_member() const {
  if (const auto leader = recorder_.leader(); leader && !leader->cut_off) return leader;
  for (const NodeView& node : recorder_.nodes()) {
    if (node.was_voter && !node.is_down_or_paused() && !node.cut_off) return node;
  }
  return std::nullopt;
}

bool NodeActions::can_start_change() {
  if (pending_change_) {
    fail_with(fmt::format("'{} {}' is still in progress", pending_change_->member_subcommand,
                          pending_change_->node.value));
  } else if (!reachable_member()) {
    fail_with("no member is both running and connected to its peers");
  } else {
    return true;
  }
  return false;
}

void NodeActions::transfer(LocalNode& node) {
  if (!can_start_change()) return;
  recorder_.set_banner(fmt::format("Transferring leadership to n{}.", node.id.value));
  monitor_.expect_outage();
  start_change({.member_subcommand = "transfer", .node = node.id});
}

void NodeActions::remove(LocalNode& node) {
  if (!can_start_change()) return;
  recorder_.set_banner(fmt::format("n{} is being removed.", node.id.value));
  start_change({.member_subcommand = "remove", .node = node.id});
}

/// Returns the node left over from a failed `add`, or else creates a new one.
real::Result<LocalNode*> NodeActions::node_to_add() {
  const std::vector<NodeView> nodes = recorder_.nodes();
  LocalNode& last = cluster_.nodes().back();
  if (last.joins && !last.removed && last.id != last_added_voter_ && !nodes.back().was_voter) {
    return &last;
  }
  if (last.id.value >= kDemoNodesMax) {
    return real::fail(
        fmt::format("the demo supports node ids 1 to {}, and ids are never reused", kDemoNodesMax));
  }
  auto node = cluster_.add();
  if (node) recorder_.register_node(**node);
  return node;
}

void NodeActions::add_member() {
  if (!can_start_change()) return;
  const auto chosen = node_to_add();
  if (!chosen) return fail_with(chosen.error().text);
  LocalNode* node = *chosen;
  if (!node->running()) {
    record_transition(*node, NodeTransition::started,
                      "starts with an empty directory, and is added as a learner");
    const auto joined = cluster_.join(*node, reachable_member().value_or(NodeView{}).port);
    if (!joined) {
      record_transition(*node, NodeTransition::ended, "could not be started");
      return fail_with(joined.error().text);
    }
  }
  start_change({.member_subcommand = "add", .node = node->id});
}

void NodeActions::start_change(MemberCommand change) {
  std::error_code ignored;
  std::filesystem::remove(change_output_path_, ignored);
  const auto member = reachable_member();
  if (!member) return fail_with("no member is both running and connected to its peers");
  auto process = real::Process::start(
      {program_, "member", std::string{change.member_subcommand}, std::to_string(change.node.value),
       "--at", fmt::format("127.0.0.1:{}", member->port), "--timeout", "10s", "--tls-ca",
       cluster_.nodes().front().ca_cert_path},
      change_output_path_);
  if (!process) return fail_with(process.error().text);
  change.process = std::move(*process);
  pending_change_ = std::move(change);
}

void NodeActions::end(MemberCommand change, real::ProcessExit exit_status) {
  LocalNode& node = cluster_.nodes()[change.node.value - 1];
  const std::string last_output = last_log_line(change_output_path_);
  if (exit_status.signal != 0 || exit_status.exit_code != 0) {
    const bool may_not_have_connected = change.member_subcommand == "add" && node.running() &&
                                        exit_status.exit_code == static_cast<int>(Exit::usage);
    if (may_not_have_connected && ++change.tries <= kAddTriesMax) {
      return start_change(std::move(change));
    }
    return fail_with(
        fmt::format("{} {}: {}", change.member_subcommand, node.id.value, last_output));
  }
  if (change.member_subcommand == "add") {
    last_added_voter_ = node.id;
    report("added", node, "has caught up, and is a voter", "; " + redis_cli_for(node));
  } else if (change.member_subcommand == "remove") {
    cluster_.retire(node);
    record_transition(node, NodeTransition::removed, "was removed from the cluster");
    report("removed", node, "was removed from the cluster");
  } else {  // The demo's client announces the new leader.
    printer_.event("transferred", node, fmt::format("node {} is the leader", node.id.value));
  }
}

}  // namespace snowflk::host::cli
