// `snowflk completion`: the completion scripts for shells, made from the options that CLI11 knows.
#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/host/base/output.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/help.hpp"

namespace snowflk::host::cli {
namespace {

std::vector<const CLI::App*> children_of(const CLI::App& command) {
  return command.get_subcommands([](const CLI::App*) { return true; });
}

/// Format strings for one shell's script. The script joins the non-option words before the cursor,
/// and takes the first branch whose command is a prefix of them.
struct ShellSyntax {
  std::string_view name;
  std::string_view candidate;  // {0}: a word, {1}: its description
  std::string_view branch;     // {0}: a command, {1}: its completions
  std::string_view script;     // {0}: the program, {1}: the branches
};

constexpr ShellSyntax kShells[] = {
    {"bash", "{0}", "    \"{0} \"*) words=\"{1}\" ;;\n", R"(_{0}() {{
  local path="" word words
  for word in "${{COMP_WORDS[@]:1:COMP_CWORD-1}}"; do
    case "$word" in -*) ;; *) path="$path $word" ;; esac
  done
  case "$path " in
{1}  esac
  COMPREPLY=($(compgen -W "$words" -- "${{COMP_WORDS[COMP_CWORD]}}"))
}}
complete -o default -F _{0} {0}
)"},
    {"zsh", "\\\n      {0}:{1}", "    \"{0} \"*) offers=({1}) ;;\n", R"(#compdef {0}
_{0}() {{
  local -a offers typed=(${{${{words[2,CURRENT-1]}}:#-*}})
  case " $typed " in
{1}  esac
  [[ $PREFIX = -* ]] || offers=(${{offers:#-*}})
  _describe {0} offers || _files
}}
if [[ $zsh_eval_context[-1] = loadautofunc ]]; then _{0}; else compdef _{0} {0}; fi
)"},
    {"fish", "\\\n        {0} {1}", "    case \"{0} *\"\n      set offers {1}\n",
     R"(function __{0}_offers
  set -l typed (string match -v -- '-*' (commandline -opc)[2..])
  set -l offers
  switch " $typed "
{1}  end
  set -l invert -v
  string match -q -- '-*' (commandline -ct); and set invert
  printf '%s\t%s\n' $offers | string match $invert -- '-*'
end
complete -c {0} -n '__{0}_offers >/dev/null' -f -a '(__{0}_offers)'
)"},
};

/// Quotes `text` as a single-line word for zsh and fish.
std::string quoted_description(std::string_view text) {
  std::string word = "'";
  for (const char character : text) {
    if (character == '\'' || character == '\\') {
      word += fmt::format("'\\{}'", character);
    } else {
      word += character == '\n' ? ' ' : character;
    }
  }
  return word + "'";
}

/// The completions after `command`: its subcommands and visible long options.
std::vector<std::string> completions_after(const CLI::App& command, const ShellSyntax& shell) {
  std::vector<std::string> candidates;
  const auto candidate = [&](const std::string& word, const std::string& description) {
    candidates.push_back(
        fmt::format(fmt::runtime(shell.candidate), word, quoted_description(description)));
  };
  for (const CLI::App* child : children_of(command)) {
    candidate(child->get_name(), child->get_description());
  }
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_group().empty()) continue;
    for (const std::string& name : option->get_lnames()) {
      candidate("--" + name, option->get_description());
    }
  }
  return candidates;
}

struct CommandWithPath {
  const CLI::App* command;
  std::string path;
};

/// `root` and all commands below it, each after its parent.
std::vector<CommandWithPath> all_commands(const CLI::App& root) {
  std::vector<CommandWithPath> all{{&root, ""}};
  for (std::size_t at = 0; at < all.size(); ++at) {
    const CommandWithPath parent = all[at];
    for (const CLI::App* child : children_of(*parent.command)) {
      all.push_back({child, parent.path + " " + child->get_name()});
    }
  }
  return all;
}

/// A branch for each command. The shell takes the first that matches, so longer paths come first.
std::string case_branches(const CLI::App& root, const ShellSyntax& shell) {
  std::string cases;
  const std::vector<CommandWithPath> all = all_commands(root);
  for (std::size_t at = all.size(); at > 0; --at) {
    const auto& [command, path] = all[at - 1];
    cases += fmt::format(fmt::runtime(shell.branch), path,
                         fmt::join(completions_after(*command, shell), " "));
  }
  return cases;
}

Exit print_completion(const CLI::App& root, std::string_view name) {
  const auto* shell = std::ranges::find(kShells, name, &ShellSyntax::name);
  if (shell == std::end(kShells)) {
    return fail_with(fmt::format("expected bash, zsh or fish, found '{}'", name.substr(0, 40)));
  }
  return print_result(
      fmt::format(fmt::runtime(shell->script), program_name(), case_branches(root, *shell)));
}

}  // namespace

void add_completion(CLI::App& root, Action& action) {
  auto* command = root.add_subcommand(
      "completion",
      fmt::format("Print a shell's completion script: source <({} completion)", program_name()));
  const auto shell = std::make_shared<std::string>("bash");
  command->add_option("SHELL", *shell, "bash, zsh or fish")->capture_default_str();
  set_action(*command, action, [&root, shell](const Target& target) {
    add_help_details(target, root);
    return print_completion(root, *shell);
  });
}

}  // namespace snowflk::host::cli
