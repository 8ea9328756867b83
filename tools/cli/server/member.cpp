// `snowflk member`: membership changes and leadership transfer in a running cluster.
//
// This file defines the subcommands. member_changes.hpp executes multi-step changes.
#include <algorithm>
#include <climits>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "core/raft/messages.hpp"
#include "sim/host/base/output.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/server/cluster_status.hpp"
#include "tools/cli/server/member_changes.hpp"
#include "tools/cli/server/node_connection.hpp"

namespace snowflk::host::cli {
namespace {

constexpr int kExcludedMembersMax = 4;  // the largest minority of a 9-member cluster
constexpr int kChangedMembersMax = 9;

struct MemberOptions {
  std::vector<unsigned> members;
  std::vector<unsigned> removed;  // for `member swap`
  std::string address;
  NodeConnectionOptions node;
  std::string timeout = "30s";
  bool learner = false;
  bool allow_weaker_security = false;
  bool json = false;
};

Exit exclude_from_upgrade(const MemberOptions& options) {
  auto client = make_admin_client(options.node);
  if (!client) return client.error();
  if (const auto ping_reply = client->call({"PING"}); !ping_reply) {
    return report_failure(ping_reply.error());
  }
  std::vector<std::string> words{"RAFT.GIVEUP"};
  for (const unsigned member : options.members) words.push_back(std::to_string(member));
  const auto answer = client->call(words);
  if (!answer && answer.error().permanent) return report_failure(answer.error());
  if (!answer || (answer->is_error() && answer->text.starts_with("TIMEOUT"))) {
    const std::string& error_message = answer ? answer->text : answer.error().text;
    return report_error(
        Exit::environment,
        "it is unknown whether the members were excluded from the upgrade: " + error_message);
  }
  if (answer->is_error()) {
    return fail_with("no member was excluded from the upgrade: " + answer->text);
  }
  return print_line(
      "the cluster uses its newest version; an excluded member can rejoin once it is "
      "upgraded");
}

Exit list_members(const MemberOptions& options) {
  auto client = make_admin_client(options.node);
  if (!client) return client.error();
  const auto view = client->fetch_view();
  if (!view) return report_failure(view.error());
  return print_line(options.json ? members_as_json(*view) : members_as_text(*view));
}

std::vector<NodeId> sorted_node_ids(const std::vector<unsigned>& numbers) {
  std::set<NodeId> ids;
  for (const unsigned number : numbers) ids.insert(NodeId{number});
  return {ids.begin(), ids.end()};
}

/// Validates the connection and timeout options, then calls `run` with an admin client, the timeout
/// and `requested_change`.
template <class Run, class RequestedChange>
Exit run_with_admin_client(Run run, const MemberOptions& options,
                           const RequestedChange& requested_change) {
  auto client = make_admin_client(options.node);
  if (!client) return client.error();
  const auto timeout = parse_duration(options.timeout, seconds(24 * 3600));
  if (!timeout) return fail_with("--timeout: expected a time up to 24h such as 30s or 10m");
  return run(*client, *timeout, requested_change);
}

Exit change_members(const MemberOptions& options,
                    const real::RequestedMembership& requested_change) {
  return run_with_admin_client(execute_plan, options, real::plan_members(requested_change));
}

Exit add_and_remove(const MemberOptions& options) {
  real::RequestedMembership requested_change{
      .added = sorted_node_ids(options.members),
      .removed = sorted_node_ids(options.removed),
      .allow_weaker_security = options.allow_weaker_security};
  if (!options.learner) requested_change.promoted = requested_change.added;
  const auto overlap = std::ranges::find_first_of(requested_change.added, requested_change.removed);
  if (overlap != requested_change.added.end()) {
    return fail_with(fmt::format("member {} cannot be both added and removed", overlap->value));
  }
  return change_members(options, requested_change);
}

Exit promote_members(const MemberOptions& options) {
  return change_members(options, {.promoted = sorted_node_ids(options.members)});
}

Exit remove_members(const MemberOptions& options) {
  return change_members(options, {.removed = sorted_node_ids(options.members)});
}

Exit change_member_address(const MemberOptions& options) {
  const auto address_change = real::parse_addresses({options.members.front()}, options.address);
  if (!address_change) return fail_with("ADDRESS: " + address_change.error().text);
  if (!address_change->address.is_dialable()) {
    return fail_with("ADDRESS: the other members cannot connect to " +
                     real::text_of(address_change->address));
  }
  return change_members(options, {.address_change = *address_change});
}

Exit replace_member_with_client(AdminClient& client, Duration timeout,
                                const MemberOptions& options) {
  const NodeId id{options.members.front()};
  const auto info = client.call({"INFO", "raft"});
  if (!info) return report_failure(info.error());
  const std::string member = std::to_string(id.value);
  const std::string directory{real::info_fields(*info).text("raft_refused_" + member)};
  const auto view = client.fetch_view();
  const bool supports_waiting_for_member =
      view && view->most_up_to_date().number("uses") >= machine::kNodeCommandsMinVersion;
  if (directory.empty()) {
    return fail_with(
        fmt::format("the node at {} has seen no new disk of member {}, so there is nothing to "
                    "replace. An earlier command may have replaced it already: see snowflk status. "
                    "If that member has lost its disk, start it with --join and --node-id {}, and "
                    "give --at the address of another member",
                    options.node.at, member, member));
  }
  const auto security_error = view ? real::weak_security_error(id, *view) : std::nullopt;
  if (security_error && !options.allow_weaker_security) return fail_with(*security_error);
  const auto answer = client.call({"RAFT.REPLACE", member, directory});
  if (!answer && answer.error().permanent) return report_failure(answer.error());
  if (!answer) {
    return report_error(Exit::environment,
                        "it is unknown whether the member was replaced: " + answer.error().text);
  }
  if (answer->is_error()) {
    const bool unknown = answer->text.starts_with("TIMEOUT");
    return report_error(
        Exit::environment,
        fmt::format("member {} {}: {}. Is a majority of the others up?", member,
                    unknown ? "may or may not be replaced" : "is not replaced", answer->text));
  }
  const std::string success_message =
      "member " + member + " has rejoined with its new data directory";
  if (supports_waiting_for_member) return await_member(client, timeout, id, success_message);
  return print_line(success_message);
}

Exit replace(const MemberOptions& options) {
  return run_with_admin_client(replace_member_with_client, options, options);
}

Exit transfer_leadership(const MemberOptions& options) {
  const NodeId target{options.members.empty() ? 0 : options.members.front()};
  return run_with_admin_client(execute_plan, options, real::plan_transfer(target));
}

/// Adds the subcommands of `snowflk member`. Only one is chosen, so they share their options.
struct MemberCommands {
  CLI::App& parent;
  Action& action;
  std::shared_ptr<MemberOptions> options = std::make_shared<MemberOptions>();

  CLI::App& add(const char* name, const char* help, Exit (*run)(const MemberOptions&)) const {
    auto& command = *parent.add_subcommand(name, help);
    add_node_options(command, options->node, "The client address of any running member");
    set_action(command, action, options, run);
    return command;
  }

  /// Adds a subcommand that waits for its change to complete, and therefore has --timeout.
  CLI::App& add_blocking_subcommand(const char* name, const char* help,
                                    Exit (*run)(const MemberOptions&),
                                    const std::string& footer) const {
    auto& command = add(name, help, run);
    command.add_option("--timeout", options->timeout, "Give up after this time without progress")
        ->capture_default_str();
    command.footer(footer);
    return command;
  }

  static CLI::Option* add_id_list_option(CLI::App& command, const char* name,
                                         std::vector<unsigned>& numbers, int max_count) {
    CLI::Option* option = command.add_option(
        name, numbers, max_count == 1 ? "The id of the member" : "The ids of the members");
    return option->required()->expected(1, max_count)->check(CLI::Range(1, INT_MAX));
  }
  void add_allow_weaker_flag(CLI::App& command) const {
    command.add_flag("--allow-weaker", options->allow_weaker_security,
                     "Admit a node with weaker authentication or TLS settings than the members");
  }
  CLI::Option* add_members_option(CLI::App& command, int max_count) const {
    return add_id_list_option(command, "MEMBER", options->members, max_count);
  }
};

void add_change_commands(const MemberCommands& commands) {
  MemberOptions& options = *commands.options;
  auto& add_command = commands.add_blocking_subcommand(
      "add", "Add nodes that were started with --join", add_and_remove,
      "Each becomes a learner, and then a voter once it has caught up.");
  commands.add_members_option(add_command, kChangedMembersMax);
  add_command.add_flag("--learner", options.learner, "Keep the new members as non-voting learners");
  commands.add_allow_weaker_flag(add_command);
  auto& promote_command =
      commands.add_blocking_subcommand("promote", "Turn learners into voters", promote_members,
                                       "Waits until the learners have caught up.");
  commands.add_members_option(promote_command, kChangedMembersMax);
  auto& remove_command = commands.add_blocking_subcommand(
      "remove", "Remove members permanently", remove_members,
      "The members need not be running. A removed leader transfers leadership "
      "to another voter. Node ids are never reused.");
  commands.add_members_option(remove_command, kChangedMembersMax);
  auto& swap_command = commands.add_blocking_subcommand(
      "swap", "Add some members and remove others, in one change", add_and_remove,
      "Start the new nodes with --join first. The voters change once all have caught up.");
  MemberCommands::add_id_list_option(swap_command, "--add", options.members, kChangedMembersMax)
      ->delimiter(',');
  MemberCommands::add_id_list_option(swap_command, "--remove", options.removed, kChangedMembersMax)
      ->delimiter(',');
  commands.add_allow_weaker_flag(swap_command);
  auto& address_command = commands.add_blocking_subcommand(
      "address", "Announce the new address of a member", change_member_address,
      "A node that lists the member in its peers setting keeps using the address given there.");
  commands.add_members_option(address_command, 1)->allow_extra_args(false);
  address_command
      .add_option("ADDRESS", options.address,
                  "The peer address HOST:PORT, followed by @HOST:PORT for clients")
      ->required();
  auto& transfer_command = commands.add_blocking_subcommand(
      "transfer", "Transfer leadership to another voter", transfer_leadership,
      "Without MEMBER, the leader chooses its successor. Writes wait during the transfer.");
  commands.add_members_option(transfer_command, 1)->required(false);
}

}  // namespace

void add_member(CLI::App& root, Action& action) {
  auto& members =
      *root.add_subcommand("member", "List, add and remove the members of a running cluster");
  members.require_subcommand(1);
  const MemberCommands commands{.parent = members, .action = action};
  auto& list_command =
      commands.add("list", "Show the members, and the nodes waiting to be added", list_members);
  list_command.add_flag("--json", commands.options->json, "Print one JSON object instead of text");
  add_change_commands(commands);
  auto& replace_command = commands.add_blocking_subcommand(
      "replace", "Readmit a member whose disk was lost or rolled back to an older copy", replace,
      "Start the member with --join and --node-id on its new disk first. A majority of the others "
      "must be up. The command waits until the member has caught up, and fails if the member is "
      "already active.");
  commands.add_members_option(replace_command, 1);
  commands.add_allow_weaker_flag(replace_command);
  auto& give_up_command = commands.add(
      "give-up", "Finish a rolling upgrade without waiting for some members", exclude_from_upgrade);
  commands.add_members_option(give_up_command, kExcludedMembersMax);
  give_up_command.footer(
      "New commands are enabled only when all members support them. Name all members that "
      "will not be upgraded soon. Each can rejoin once it is upgraded.");
}

}  // namespace snowflk::host::cli
