// `snowflk help`: the help of a command or a topic, and the man pages.
#include <filesystem>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "tools/cli/base/help.hpp"
#include "tools/cli/base/help_layout.hpp"
#include "tools/cli/help_topics.hpp"
#include "tools/cli/man_page.hpp"

namespace snowflk::host::cli {
namespace {

/// Converts Markdown tables to plain text. The first two cells of each row become a heading, and
/// the remaining cell an indented paragraph.
std::string as_plain_text(std::string tables) {
  std::erase(tables, '`');
  std::istringstream lines{tables};
  std::string text;
  bool is_in_table_body = false;
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with('|')) {
      is_in_table_body = false;
      text += line + '\n';
    } else if (line.starts_with("| ---")) {
      is_in_table_body = true;
    } else if (is_in_table_body) {
      line = line.substr(2, line.size() - 4);
      line.replace(line.find(" | "), 3, ": ");
      const std::size_t meaning = line.find(" | ");
      text += wrapped_help(line.substr(0, meaning)) + '\n';
      std::istringstream paragraph{wrapped_help(line.substr(meaning + 3))};
      for (std::string part; std::getline(paragraph, part);) text += "  " + part + '\n';
    }
  }
  return text;
}

/// Returns the help for the topic or property that `words` name, or an empty string.
std::string topic_text(const std::vector<std::string>& words, bool as_markdown) {
  if (words.empty() || words.size() > 2) return {};
  const std::string rule = property_help(words.front());
  if (!rule.empty() && words.size() == 1) return wrapped_help(rule) + "\n";
  std::string tables = topic_tables(words.front());
  if (words.size() == 2) tables = select_table_or_rows(tables, words.back());
  return as_markdown ? tables : as_plain_text(tables);
}

Exit print_help_of(const CLI::App& root, const std::vector<std::string>& words, bool as_markdown) {
  const std::string text = topic_text(words, as_markdown);
  if (!text.empty()) return print_result(text);
  if (const std::string tables = words.empty() ? "" : topic_tables(words.front());
      !tables.empty()) {
    const std::string advice =
        words.size() == 2 ? suggest_table_or_row(tables, words.back()) : "It takes only one name.";
    return fail_with(fmt::format("help {} takes the name of one of its tables or rows. {}",
                                 words.front(), advice));
  }
  const CLI::App* command = &root;
  for (const std::string& word : words) {
    const CLI::App* named = subcommand_named(*command, word);
    if (named == nullptr) {
      const std::string unknown = unknown_command_message(*command, word);
      if (command != &root) return fail_with(unknown);
      return fail_with(unknown + (unknown.ends_with('?') ? " " : ". ") + suggest_topic(word));
    }
    command = named;
  }
  return print_help(*command, Exit::pass);
}

Exit write_man_pages(const CLI::App& root, const std::string& directory) {
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error) return fail_with(fmt::format("{}: {}", directory, error.message()));
  for (std::vector<const CLI::App*> commands_to_visit{&root}; !commands_to_visit.empty();) {
    const CLI::App& command = *commands_to_visit.back();
    commands_to_visit.pop_back();
    std::vector<std::string> related;
    if (&command != &root) related.push_back(full_command_name(*command.get_parent()));
    for (const CLI::App* each : subcommands_of(command)) {
      related.push_back(full_command_name(*each));
      commands_to_visit.push_back(each);
    }
    const std::string name = full_command_name(command);
    const auto problem = write_file(fmt::format("{}/{}.1", directory, man_name(name)),
                                    man_page(name, help_text(command), related));
    if (problem) return fail_with(*problem);
  }
  return Exit::pass;
}

}  // namespace

void add_help(CLI::App& root, Action& action) {
  auto& help = *root.add_subcommand("help", "Print the help of a command");
  const auto words = std::make_shared<std::vector<std::string>>();
  auto* named =
      help.add_option("COMMAND", *words, "The command, such as sim run [the program itself]");
  auto* man = help.add_option("--man", "Write a man page for each command into this directory");
  man->option_text("DIR")->excludes(named);
  const CLI::Option* markdown =
      help.add_flag("--markdown")->description("Print the topic (scenario or checks) as Markdown");
  set_action(help, action, [&root, words, man, markdown](const Target& target) {
    add_help_details(target, root);
    return man->empty() ? print_help_of(root, *words, !markdown->empty())
                        : write_man_pages(root, man->results().front());
  });
}

}  // namespace snowflk::host::cli
