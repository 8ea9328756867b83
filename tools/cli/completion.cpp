// `snowflk completion`: the completion script for bash, made from the options that CLI11 knows.
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/output.hpp"

namespace snowflk::tools {
namespace {

std::vector<const CLI::App*> children_of(const CLI::App& command) {
  return command.get_subcommands([](const CLI::App*) { return true; });
}

/// The words that may follow `command`: its commands and its long options.
std::vector<std::string> words_after(const CLI::App& command) {
  std::vector<std::string> words;
  for (const CLI::App* child : children_of(command)) {
    words.push_back(child->get_name());
  }
  for (const CLI::Option* option : command.get_options()) {
    for (const std::string& name : option->get_lnames()) words.push_back("--" + name);
  }
  return words;
}

struct Placed {
  const CLI::App* command;
  std::string path;
};

/// `root` and all commands below it, each after its parent.
std::vector<Placed> all_commands(const CLI::App& root) {
  std::vector<Placed> all{{&root, ""}};
  for (std::size_t at = 0; at < all.size(); ++at) {
    const Placed parent = all[at];
    for (const CLI::App* child : children_of(*parent.command)) {
      all.push_back({child, parent.path + " " + child->get_name()});
    }
  }
  return all;
}

/// A `case` branch for each command. The shell takes the first that matches, so longer paths come
/// first.
std::string cases_of(const CLI::App& root) {
  std::string cases;
  const std::vector<Placed> all = all_commands(root);
  for (std::size_t at = all.size(); at > 0; --at) {
    const auto& [command, path] = all[at - 1];
    cases +=
        fmt::format("    \"{}\"*) words=\"{}\" ;;\n", path, fmt::join(words_after(*command), " "));
  }
  return cases;
}

Exit run(const CLI::App& root) {
  Output out;
  out.write(fmt::format(R"(_{0}() {{
  local path="" word words
  for word in "${{COMP_WORDS[@]:1:COMP_CWORD-1}}"; do
    case "$word" in -*) ;; *) path="$path $word" ;; esac
  done
  case "$path" in
{1}  esac
  COMPREPLY=($(compgen -W "$words" -- "${{COMP_WORDS[COMP_CWORD]}}"))
}}
complete -o default -F _{0} {0}
)",
                        program_name(), cases_of(root)));
  return out.finish(Exit::pass);
}

}  // namespace

void add_completion(CLI::App& root, Action& action) {
  auto* command = root.add_subcommand(
      "completion",
      fmt::format("Print the completion script for bash: source <({} completion)", program_name()));
  command->callback([&root, &action] { action = [&root] { return run(root); }; });
}

}  // namespace snowflk::tools
