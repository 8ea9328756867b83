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
  NodeOptions node;
  std::string timeout = "30s";
  bool learner = false;
  bool allows_weaker = false;
  bool json = false;
};

Exit give_up(const MemberOptions& options) {
  auto contact = contact_for(options.node);
  if (!contact) return contact.error();
  if (const auto reached = contact->call({"PING"}); !reached) {
    return report_failure(reached.error());
  }
  std::vector<std::string> words{"RAFT.GIVEUP"};
  for (const unsigned member : options.members) words.push_back(std::to_string(member));
  const auto answer = contact->call(words);
  if (!answer && answer.error().permanent) return report_failure(answer.error());
  if (!answer || (answer->is_error() && answer->text.starts_with("TIMEOUT"))) {
    const std::string& why = answer ? answer->text : answer.error().text;
    return report_error(Exit::environment,
                        "it is unknown whether the members were excluded from the upgrade: " + why);
  }
  if (answer->is_error()) {
    return fail_with("no member was excluded from the upgrade: " + answer->text);
  }
  return print_line(
      "the cluster uses its newest version; an excluded member can rejoin once it is "
      "upgraded");
}

Exit list_members(const MemberOptions& options) {
  auto contact = contact_for(options.node);
  if (!contact) return contact.error();
  const auto view = contact->fetch_view();
  if (!view) return report_failure(view.error());
  return print_line(options.json ? members_as_json(*view) : members_as_text(*view));
}

std::vector<NodeId> ascending(const std::vector<unsigned>& numbers) {
  std::set<NodeId> ids;
  for (const unsigned number : numbers) ids.insert(NodeId{number});
  return {ids.begin(), ids.end()};
}

/// Validates the connection and timeout options, then calls run(contact, timeout, wanted).
template <class Run, class Wanted>
Exit wait_for(Run run, const MemberOptions& options, const Wanted& wanted) {
  auto contact = contact_for(options.node);
  if (!contact) return contact.error();
  const auto timeout = parse_duration(options.timeout, seconds(24 * 3600));
  if (!timeout) return fail_with("--timeout: expected a time up to 24h such as 30s or 10m");
  return run(*contact, *timeout, wanted);
}

Exit change_members(const MemberOptions& options, const real::WantedMembers& wanted) {
  return wait_for(execute_plan, options, real::plan_members(wanted));
}

Exit add_and_remove(const MemberOptions& options) {
  real::WantedMembers wanted{.added = ascending(options.members),
                             .removed = ascending(options.removed),
                             .allows_weaker = options.allows_weaker};
  if (!options.learner) wanted.promoted = wanted.added;
  const auto both = std::ranges::find_first_of(wanted.added, wanted.removed);
  if (both != wanted.added.end()) {
    return fail_with(fmt::format("member {} cannot be both added and removed", both->value));
  }
  return change_members(options, wanted);
}

Exit promote_members(const MemberOptions& options) {
  return change_members(options, {.promoted = ascending(options.members)});
}

Exit remove_members(const MemberOptions& options) {
  return change_members(options, {.removed = ascending(options.members)});
}

Exit move_member(const MemberOptions& options) {
  const auto moved = real::parse_addresses({options.members.front()}, options.address);
  if (!moved) return fail_with("ADDRESS: " + moved.error().text);
  if (!moved->address.can_be_dialled()) {
    return fail_with("ADDRESS: the other members cannot connect to " +
                     real::text_of(moved->address));
  }
  return change_members(options, {.moved = *moved});
}

Exit replace_at(AdminClient& contact, Duration timeout, const MemberOptions& options) {
  const NodeId id{options.members.front()};
  const auto info = contact.call({"INFO", "raft"});
  if (!info) return report_failure(info.error());
  const std::string member = std::to_string(id.value);
  const std::string directory{real::info_fields(*info).text("raft_refused_" + member)};
  const auto view = contact.fetch_view();
  const bool can_wait = view && view->most_up_to_date().number("uses") >= raft::kWholeRaftSince;
  if (directory.empty()) {
    return fail_with(
        fmt::format("the node at {} has seen no new disk of member {}, so there is nothing "
                    "to replace. An earlier command may have done it: see snowflk status. "
                    "If that member has lost its disk, start it with --join "
                    "and --node-id {}, and give --at the address of another member",
                    options.node.at, member, member));
  }
  const auto weak = view ? real::weak_security_error(id, *view) : std::nullopt;
  if (weak && !options.allows_weaker) return fail_with(*weak);
  const auto answer = contact.call({"RAFT.REPLACE", member, directory});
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
  const std::string done = "member " + member + " has rejoined with its new data directory";
  if (can_wait) return await_member(contact, timeout, id, done);
  return print_line(done);
}

Exit replace(const MemberOptions& options) { return wait_for(replace_at, options, options); }

Exit transfer_leadership(const MemberOptions& options) {
  const NodeId target{options.members.empty() ? 0 : options.members.front()};
  return wait_for(execute_plan, options, real::plan_transfer(target));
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
  CLI::App& add_blocking(const char* name, const char* help, Exit (*run)(const MemberOptions&),
                         const std::string& footer) const {
    auto& command = add(name, help, run);
    command.add_option("--timeout", options->timeout, "Give up after this time without progress")
        ->capture_default_str();
    command.footer(footer);
    return command;
  }

  static CLI::Option* take(CLI::App& command, const char* name, std::vector<unsigned>& numbers,
                           int max_count) {
    CLI::Option* option = command.add_option(
        name, numbers, max_count == 1 ? "The id of the member" : "The ids of the members");
    return option->required()->expected(1, max_count)->check(CLI::Range(1, INT_MAX));
  }
  void add_allow_weaker_flag(CLI::App& command) const {
    command.add_flag("--allow-weaker", options->allows_weaker,
                     "Admit a node with weaker authentication or TLS settings than the members");
  }
  CLI::Option* add_members_option(CLI::App& command, int max_count) const {
    return take(command, "MEMBER", options->members, max_count);
  }
};

void add_changes(const MemberCommands& commands) {
  MemberOptions& options = *commands.options;
  auto& adds =
      commands.add_blocking("add", "Add nodes that were started with --join", add_and_remove,
                            "Each becomes a learner, and then a voter once it has caught up.");
  commands.add_members_option(adds, kChangedMembersMax);
  adds.add_flag("--learner", options.learner, "Keep the new members as non-voting learners");
  commands.add_allow_weaker_flag(adds);
  auto& promotes = commands.add_blocking("promote", "Turn learners into voters", promote_members,
                                         "Waits until the learners have caught up.");
  commands.add_members_option(promotes, kChangedMembersMax);
  auto& removes = commands.add_blocking(
      "remove", "Remove members permanently", remove_members,
      "The members need not be running. A removed leader transfers leadership "
      "to another voter. Node ids are never reused.");
  commands.add_members_option(removes, kChangedMembersMax);
  auto& swaps = commands.add_blocking(
      "swap", "Add some members and remove others, in one change", add_and_remove,
      "Start the new nodes with --join first. The voters change once all have caught up.");
  MemberCommands::take(swaps, "--add", options.members, kChangedMembersMax)->delimiter(',');
  MemberCommands::take(swaps, "--remove", options.removed, kChangedMembersMax)->delimiter(',');
  commands.add_allow_weaker_flag(swaps);
  auto& moves = commands.add_blocking(
      "address", "Announce the new address of a member", move_member,
      "A node that lists the member in its peers setting keeps using the address given there.");
  commands.add_members_option(moves, 1)->allow_extra_args(false);
  moves.add_option("ADDRESS", options.address, "HOST:PORT for peers, and @HOST:PORT for clients")
      ->required();
  auto& transfers = commands.add_blocking(
      "transfer", "Transfer leadership to another voter", transfer_leadership,
      "Without MEMBER, the leader chooses its successor. Writes wait during the transfer.");
  commands.add_members_option(transfers, 1)->required(false);
}

}  // namespace

void add_member(CLI::App& root, Action& action) {
  auto& members =
      *root.add_subcommand("member", "List, add and remove the members of a running cluster");
  members.require_subcommand(1);
  const MemberCommands commands{.parent = members, .action = action};
  auto& lists =
      commands.add("list", "Show the members, and the nodes waiting to be added", list_members);
  lists.add_flag("--json", commands.options->json, "Print one JSON object instead of text");
  add_changes(commands);
  auto& replaces = commands.add_blocking(
      "replace", "Readmit a member whose disk was lost or rolled back to an older copy", replace,
      "Start the member with --join and --node-id on its new disk first. A majority of the others "
      "must be up. The command waits until the member has caught up, and fails if the member is "
      "already active.");
  commands.add_members_option(replaces, 1);
  commands.add_allow_weaker_flag(replaces);
  auto& gives_up =
      commands.add("give-up", "Finish a rolling upgrade without waiting for some members", give_up);
  commands.add_members_option(gives_up, kExcludedMembersMax);
  gives_up.footer(
      "New commands are enabled only when all members support them. Name all members that "
      "will not be upgraded soon. Each can rejoin once it is upgraded.");
}

}  // namespace snowflk::host::cli
