#include "tools/cli/base/help.hpp"

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/scenario/syntax/form.hpp"
#include "tools/cli/base/help_layout.hpp"
#include "tools/cli/base/help_table.hpp"

namespace snowflk::host::cli {
namespace {

std::vector<std::string_view> subcommand_names(const CLI::App& command) {
  std::vector<std::string_view> names;
  for (const CLI::App* each : subcommands_of(command)) names.emplace_back(each->get_name());
  return names;
}

/// Returns a path such as "sim campaign run"; empty for the program itself.
std::string subcommand_path(const CLI::App& command) {
  std::string words;
  for (const CLI::App* at = &command; at->get_parent() != nullptr; at = at->get_parent()) {
    words.insert(0, words.empty() ? at->get_name() : at->get_name() + " ");
  }
  return words;
}

std::string examples_text(const Target& target, const CommandHelp& help) {
  std::string text = "Examples:";
  for (const Example& example : help.examples) {
    if (!target.provides(example.required_target)) continue;
    text += fmt::format("\n  {} {}\n      {}", program_name(), example.words, example.effect);
  }
  return text;
}

std::string exit_codes_text(const CommandHelp& help) {
  std::string text = "Exit codes:";
  for (const auto& [code, meaning] : help.codes) {
    text += fmt::format("\n  {:<2} {}", static_cast<int>(code),
                        meaning.empty() ? exit_code_description(code) : meaning);
  }
  return text;
}

std::string manual_location() {
  const std::string folder = installed_path("share/doc/snowflk");
  std::error_code ignored;
  return std::filesystem::exists(folder, ignored) ? folder : "share/doc/snowflk of an installation";
}

void add_command_help_details(const Target& target, CLI::App& command) {
  const std::string words = subcommand_path(command);
  for (CLI::Option* option : command.get_options()) {
    const std::string_view value = value_name(words, option->get_name());
    if (!value.empty()) option->option_text(std::string{value});
    if (option->get_name() == "--mode" && !target.kind->mode_help.empty()) {
      option->description(std::string{target.kind->mode_help});
    }
  }
  const CommandHelp* help = help_of(words);
  if (help == nullptr) return;
  std::string footer = wrapped_help(command.get_footer());
  if (!footer.empty()) footer += "\n\n";
  if (words.empty()) {
    footer += fmt::format("Pages such as docs/test/SEARCH.md are in {}.\n\n", manual_location());
  }
  command.footer(footer + examples_text(target, *help) + "\n\n" + exit_codes_text(*help));
}

/// If `word` is an unknown option, returns an error message with the closest match; otherwise
/// empty.
std::string unknown_option_message(const CLI::App& command, std::string_view word) {
  if (!word.starts_with("--") || word.size() == 2) return {};
  const std::string_view name = word.substr(2, word.find('=') - 2);
  std::vector<std::string> known_options;
  for (const CLI::Option* option : command.get_options()) {
    for (const std::string& each : option->get_lnames()) known_options.push_back("--" + each);
  }
  const std::string option = fmt::format("--{}", name);
  if (std::ranges::find(known_options, option) != known_options.end()) return {};
  if (option == "--generator") {
    return "--generator was removed after release 0.4, and seeds now give other worlds. To keep a "
           "failure, shrink it with the release that found it";
  }
  const std::vector<std::string_view> names{known_options.begin(), known_options.end()};
  return fmt::format("{} has no option {}{} (see --help)", command.get_name(), option.substr(0, 42),
                     sim::scenario::hint(option, names));
}

}  // namespace

std::vector<const CLI::App*> subcommands_of(const CLI::App& command) {
  return command.get_subcommands([](const CLI::App*) { return true; });
}

const CLI::App* subcommand_named(const CLI::App& command, std::string_view name) {
  const auto all = subcommands_of(command);
  const auto found =
      std::ranges::find_if(all, [&](const CLI::App* each) { return each->get_name() == name; });
  return found == all.end() ? nullptr : *found;
}

std::string full_command_name(const CLI::App& command) {
  const std::string words = subcommand_path(command);
  return fmt::format("{}{}{}", program_name(), words.empty() ? "" : " ", words);
}

std::string unknown_command_message(const CLI::App& parent, std::string_view word) {
  std::vector<std::string> suggestions;
  for (const CLI::App* group : subcommands_of(parent)) {
    if (const CLI::App* match = subcommand_named(*group, word)) {
      suggestions.push_back(full_command_name(*match));
    }
  }
  const std::string what =
      fmt::format("{} no command \"{}\"",
                  parent.get_parent() == nullptr ? "there is" : subcommand_path(parent) + " has",
                  word.substr(0, 40));
  if (!suggestions.empty()) {
    return fmt::format("{}; did you mean \"{}\"?", what, fmt::join(suggestions, "\" or \""));
  }
  return fmt::format("{}{} (see --help)", what,
                     sim::scenario::hint(word, subcommand_names(parent)));
}

std::string help_text(const CLI::App& command) {
  return command.get_formatter()->make_help(&command, full_command_name(command),
                                            CLI::AppFormatMode::Normal);
}

void add_help_details(const Target& target, CLI::App& root) {
  const auto formatter = make_help_formatter();
  for (std::vector<CLI::App*> commands_to_visit{&root}; !commands_to_visit.empty();) {
    CLI::App& command = *commands_to_visit.back();
    commands_to_visit.pop_back();
    command.formatter(formatter);
    add_command_help_details(target, command);
    for (CLI::App* each : command.get_subcommands([](CLI::App*) { return true; })) {
      commands_to_visit.push_back(each);
    }
  }
}

Exit print_help(const CLI::App& command, Exit verdict) {
  return print_result(help_text(command), verdict);
}

std::string diagnose_arguments(const CLI::App& root, std::span<const std::string> words) {
  const CLI::App* command = &root;
  for (const std::string& word : words) {
    if (subcommands_of(*command).empty() || word.starts_with('-')) {
      if (std::string what = unknown_option_message(*command, word); !what.empty()) return what;
      continue;
    }
    const CLI::App* matched_subcommand = subcommand_named(*command, word);
    if (matched_subcommand == nullptr) return unknown_command_message(*command, word);
    command = matched_subcommand;
  }
  if (subcommands_of(*command).empty()) return {};
  return fmt::format("\"{}\" needs a subcommand: {} (see --help)", full_command_name(*command),
                     fmt::join(subcommand_names(*command), ", "));
}

}  // namespace snowflk::host::cli
