// `snowflk member`: changes who counts in a running cluster.
//
//   replace N       admits a member whose disk was lost, with the new directory that it has
//   give-up N ...   goes on without members that were not upgraded
#include <climits>
#include <memory>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/server/ask_node.hpp"

namespace snowflk::tools {
namespace {

constexpr Duration kAnswerPatience = seconds(10);
constexpr int kGivenUpMax = 4;  // of 9 members

struct MemberOptions {
  std::vector<unsigned> members;
  std::string at = "127.0.0.1:6379";
};

Exit fail(Exit exit, const std::string& what) {
  complain(what);
  return exit;
}

Exit replace(const MemberOptions& options) {
  auto client = connect_to(options.at);
  if (!client) return client.error();
  const auto info = client->call({"INFO", "raft"}, kAnswerPatience);
  if (!info) return fail(Exit::environment, options.at + ": " + info.error().text);
  const std::string member = std::to_string(options.members.front());
  const auto directory = field_of(info->text, "raft_refused_" + member);
  if (!directory) {
    return fail(Exit::usage,
                fmt::format("the node at {} refuses no member {}. Start that member with "
                            "--bootstrap on its new disk, and ask one of the others",
                            options.at, member));
  }
  const auto answer = client->call({"RAFT.REPLACE", member, *directory}, kAnswerPatience);
  if (!answer) {
    return fail(Exit::environment, "it may or may not be replaced: " + answer.error().text);
  }
  if (answer->is_error()) {
    const bool unknown = answer->text.starts_with("TIMEOUT");
    return fail(
        Exit::environment,
        fmt::format("member {} {}: {}. Is a majority of the others up?", member,
                    unknown ? "may or may not be replaced" : "is not replaced", answer->text));
  }
  Output out;
  out.line(fmt::format("member {} takes part again, with its new directory", member));
  return out.finish(Exit::pass);
}

Exit give_up(const MemberOptions& options) {
  auto client = connect_to(options.at);
  if (!client) return client.error();
  std::vector<std::string> members;
  for (const unsigned member : options.members) members.push_back(std::to_string(member));
  std::vector<std::string_view> words{"RAFT.GIVEUP"};
  words.insert(words.end(), members.begin(), members.end());
  const auto answer = client->call(words, kAnswerPatience);
  if (!answer) {
    return fail(Exit::environment, "they may or may not be given up: " + answer.error().text);
  }
  if (answer->is_error() && answer->text.starts_with("TIMEOUT")) {
    return fail(Exit::environment, "they may or may not be given up: " + answer->text);
  }
  if (answer->is_error()) return fail(Exit::usage, "nobody is given up: " + answer->text);
  Output out;
  out.line("the cluster uses its newest version; who is given up counts again once it is upgraded");
  return out.finish(Exit::pass);
}

/// Adds `snowflk member NAME`, which takes one member or up to `members_max`.
CLI::App& add(CLI::App& members, const char* name, const char* help, int members_max,
              Exit (*run)(const MemberOptions&), Action& action) {
  auto& command = *members.add_subcommand(name, help);
  auto options = std::make_shared<MemberOptions>();
  command.add_option("MEMBER", options->members, "Its number")
      ->required()
      ->expected(1, members_max)
      ->check(CLI::Range(1, INT_MAX));
  command.add_option("--at", options->at, "The address for clients of another member")
      ->capture_default_str();
  command.callback([options, run, &action] { action = [options, run] { return run(*options); }; });
  return command;
}

}  // namespace

void add_member(CLI::App& root, Action& action) {
  auto& members = *root.add_subcommand("member", "Change who counts in a running cluster");
  members.require_subcommand(1);
  auto& replaces =
      add(members, "replace", "Admit a member whose disk was lost, or set back to an older copy", 1,
          replace, action);
  replaces.footer(
      "Start the member with --bootstrap on its new disk first. A majority of the others must be "
      "up.\n\n"
      "Exit codes: 0 it takes part again; 1 the node that was asked refuses no such member;\n"
      "2 no majority has answered.");
  auto& gives_up =
      add(members, "give-up", "Use the newest version without members that were not upgraded",
          kGivenUpMax, give_up, action);
  gives_up.footer(
      "New commands wait until all members run the version that has them. Name all members that "
      "will not be upgraded soon. They count again once they are.\n\n"
      "Exit codes: 0 done; 1 refused, with the reason; 2 no majority has answered.");
}

}  // namespace snowflk::tools
