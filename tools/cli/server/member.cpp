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
#include "tools/cli/server/ask_node.hpp"
#include "tools/cli/server/cluster_status.hpp"
#include "tools/cli/server/member_changes.hpp"

namespace snowflk::host::cli {
namespace {

constexpr int kGivenUpMax = 4;  // the largest minority of a 9-member cluster
constexpr int kChangedMax = 9;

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
  if (const auto reached = contact->call({"PING"}); !reached) return refuse_for(reached.error());
  std::vector<std::string> words{"RAFT.GIVEUP"};
  for (const unsigned member : options.members) words.push_back(std::to_string(member));
  const auto answer = contact->call(words);
  if (!answer && answer.error().lasting) return refuse_for(answer.error());
  if (!answer || (answer->is_error() && answer->text.starts_with("TIMEOUT"))) {
    const std::string& why = answer ? answer->text : answer.error().text;
    return report_error(Exit::environment,
                        "it is unknown whether the members were excluded from the upgrade: " + why);
  }
  if (answer->is_error()) return refuse("no member was excluded from the upgrade: " + answer->text);
  return print_line(
      "the cluster uses its newest version; an excluded member can rejoin once it is "
      "upgraded");
}

Exit list_members(const MemberOptions& options) {
  auto contact = contact_for(options.node);
  if (!contact) return contact.error();
  const auto view = contact->look();
  if (!view) return refuse_for(view.error());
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
  if (!timeout) return refuse("--timeout: expected a time up to 24h such as 30s or 10m");
  return run(*contact, *timeout, wanted);
}

Exit change_members(const MemberOptions& options, const real::WantedMembers& wanted) {
  return wait_for(print_plan, options, real::plan_members(wanted));
}

Exit add_and_remove(const MemberOptions& options) {
  real::WantedMembers wanted{.added = ascending(options.members),
                             .removed = ascending(options.removed),
                             .allows_weaker = options.allows_weaker};
  if (!options.learner) wanted.promoted = wanted.added;
  const auto both = std::ranges::find_first_of(wanted.added, wanted.removed);
  if (both != wanted.added.end()) {
    return refuse(fmt::format("member {} cannot be both added and removed", both->value));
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
  if (!moved) return refuse("ADDRESS: " + moved.error().text);
  if (!moved->address.can_be_dialled()) {
    return refuse("ADDRESS: the other members cannot connect to " + real::text_of(moved->address));
  }
  return change_members(options, {.moved = *moved});
}

Exit replace_at(ClusterContact& contact, Duration timeout, const MemberOptions& options) {
  const NodeId id{options.members.front()};
  const auto info = contact.call({"INFO", "raft"});
  if (!info) return refuse_for(info.error());
  const std::string member = std::to_string(id.value);
  const std::string directory{real::info_fields(*info).text("raft_refused_" + member)};
  const auto view = contact.look();
  const bool can_wait = view && view->best_informed().number("uses") >= raft::kWholeRaftSince;
  if (directory.empty()) {
    return refuse(
        fmt::format("the node at {} has seen no new disk of member {}, so there is nothing "
                    "to replace. An earlier command may have done it: see snowflk status. "
                    "If that member has lost its disk, start it with --join "
                    "and --node-id {}, and give --at the address of another member",
                    options.node.at, member, member));
  }
  const auto weak = view ? real::why_too_weak(id, *view) : std::nullopt;
  if (weak && !options.allows_weaker) return refuse(*weak);
  const auto answer = contact.call({"RAFT.REPLACE", member, directory});
  if (!answer && answer.error().lasting) return refuse_for(answer.error());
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

Exit hand_over(const MemberOptions& options) {
  const NodeId target{options.members.empty() ? 0 : options.members.front()};
  return wait_for(print_plan, options, real::plan_transfer(target));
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
  CLI::App& add_waiting(const char* name, const char* help, Exit (*run)(const MemberOptions&),
                        const std::string& footer) const {
    auto& command = add(name, help, run);
    command.add_option("--timeout", options->timeout, "Give up after this time without progress")
        ->capture_default_str();
    command.footer(footer);
    return command;
  }

  static CLI::Option* take(CLI::App& command, const char* name, std::vector<unsigned>& numbers,
                           int most) {
    CLI::Option* option = command.add_option(
        name, numbers, most == 1 ? "The id of the member" : "The ids of the members");
    return option->required()->expected(1, most)->check(CLI::Range(1, INT_MAX));
  }
  void take_allow_weaker(CLI::App& command) const {
    command.add_flag("--allow-weaker", options->allows_weaker,
                     "Admit a node with weaker authentication or TLS settings than the members");
  }
  CLI::Option* take_members(CLI::App& command, int most) const {
    return take(command, "MEMBER", options->members, most);
  }
};

void add_changes(const MemberCommands& commands) {
  MemberOptions& options = *commands.options;
  auto& adds =
      commands.add_waiting("add", "Add nodes that were started with --join", add_and_remove,
                           "Each becomes a learner, and then a voter once it has caught up.");
  commands.take_members(adds, kChangedMax);
  adds.add_flag("--learner", options.learner, "Keep the new members as non-voting learners");
  commands.take_allow_weaker(adds);
  auto& promotes = commands.add_waiting("promote", "Turn learners into voters", promote_members,
                                        "Waits until the learners have caught up.");
  commands.take_members(promotes, kChangedMax);
  auto& removes =
      commands.add_waiting("remove", "Remove members permanently", remove_members,
                           "The members need not be running. A removed leader transfers leadership "
                           "to another voter. Node ids are never reused.");
  commands.take_members(removes, kChangedMax);
  auto& swaps = commands.add_waiting(
      "swap", "Add some members and remove others, in one change", add_and_remove,
      "Start the new nodes with --join first. The voters change once all have caught up.");
  MemberCommands::take(swaps, "--add", options.members, kChangedMax)->delimiter(',');
  MemberCommands::take(swaps, "--remove", options.removed, kChangedMax)->delimiter(',');
  commands.take_allow_weaker(swaps);
  auto& moves = commands.add_waiting(
      "address", "Announce the new address of a member", move_member,
      "A node that lists the member in its peers setting keeps using the address given there.");
  commands.take_members(moves, 1)->allow_extra_args(false);
  moves.add_option("ADDRESS", options.address, "HOST:PORT for peers, and @HOST:PORT for clients")
      ->required();
  auto& transfers = commands.add_waiting(
      "transfer", "Transfer leadership to another voter", hand_over,
      "Without MEMBER, the leader chooses its successor. Writes wait during the transfer.");
  commands.take_members(transfers, 1)->required(false);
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
  auto& replaces = commands.add_waiting(
      "replace", "Readmit a member whose disk was lost or rolled back to an older copy", replace,
      "Start the member with --join and --node-id on its new disk first. A majority of the others "
      "must be up. The command waits until the member has caught up, and fails if the member is "
      "already active.");
  commands.take_members(replaces, 1);
  commands.take_allow_weaker(replaces);
  auto& gives_up =
      commands.add("give-up", "Finish a rolling upgrade without waiting for some members", give_up);
  commands.take_members(gives_up, kGivenUpMax);
  gives_up.footer(
      "New commands are enabled only when all members support them. Name all members that "
      "will not be upgraded soon. Each can rejoin once it is upgraded.");
}

}  // namespace snowflk::host::cli
