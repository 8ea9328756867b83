#include "tools/cli/base/help_layout.hpp"

#include <algorithm>
#include <sstream>
#include <vector>

#include <fmt/format.h>

namespace snowflk::host::cli {
namespace {

constexpr std::size_t kHelpColumns = 98;
constexpr std::size_t kNameColumns = 30;  // Descriptions start to the right of these.

/// Word-wraps `text`. The result has no trailing newline.
std::string wrap_to_columns(const std::string& text, std::size_t columns) {
  std::string result;
  std::istringstream lines{text};
  for (std::string line; std::getline(lines, line);) {
    if (!result.empty()) result += '\n';
    std::size_t column = 0;
    std::istringstream words{line};
    for (std::string word; words >> word;) {
      const bool fits = column + 1 + word.size() <= columns;
      if (column != 0) result += fits ? ' ' : '\n';
      column = column != 0 && fits ? column + 1 + word.size() : word.size();
      result += word;
    }
  }
  return result;
}

std::string help_row(const std::string& name, const std::string& description) {
  const std::string next_line = '\n' + std::string(kNameColumns, ' ');
  std::string row = "  " + name;
  row += row.size() < kNameColumns ? std::string(kNameColumns - row.size(), ' ') : next_line;
  for (const char letter : wrap_to_columns(description, kHelpColumns - kNameColumns)) {
    row += letter == '\n' ? next_line : std::string{letter};
  }
  return row + '\n';
}

std::string option_with_placeholder(const CLI::Option& option) {
  if (option.get_positional()) return option.get_name(true);
  std::string names = option.get_name(false, true);
  if (option.get_items_expected_max() == 0) return names;
  if (!option.get_option_text().empty()) return names + ' ' + option.get_option_text();
  const std::string type = option.get_type_name();  // "UINT:UINT in [1 - 64]"
  return names + (type.starts_with("UINT") || type.starts_with("INT") ? " N" : " VALUE");
}

std::string option_row(const CLI::Option& option) {
  std::string text = option.get_description();
  if (option.get_required() && !option.get_positional()) text += " (required)";
  if (!option.get_default_str().empty()) text += " [" + option.get_default_str() + "]";
  return help_row(option_with_placeholder(option), text);
}

/// The positionals, and then each group of options.
std::string option_sections(const CLI::App& command) {
  std::vector<std::pair<std::string, std::string>> sections{{"Positionals", ""}};
  for (const CLI::Option* option : command.get_options()) {
    std::string title = option->get_positional() ? "Positionals" : option->get_group();
    if (title == CLI::OptionDefaults{}.get_group()) title = "Options";
    if (title.empty()) continue;  // The option is hidden.
    const auto section = std::ranges::find(sections, title, [](auto& each) { return each.first; });
    (section == sections.end() ? sections.emplace_back(title, "") : *section).second +=
        option_row(*option);
  }
  std::string text;
  for (const auto& [title, rows] : sections) {
    if (!rows.empty()) text += fmt::format("\n{}:\n{}", title, rows);
  }
  return text;
}

std::string usage_of_positionals(const CLI::App& command) {
  std::string text;
  for (const CLI::Option* option : command.get_options()) {
    if (!option->get_positional()) continue;
    const std::string name = option->get_name(true) + (option->get_expected_max() > 1 ? "..." : "");
    text += option->get_required() ? ' ' + name : " [" + name + ']';
  }
  return text;
}

class HelpFormatter final : public CLI::FormatterBase {
 public:
  std::string make_help(const CLI::App* command, std::string name,
                        CLI::AppFormatMode /*mode*/) const override {
    std::string subcommands;
    for (const CLI::App* each : command->get_subcommands([](const CLI::App*) { return true; })) {
      if (subcommands.empty()) subcommands = "\nSubcommands:\n";
      subcommands += help_row(each->get_name(), each->get_description());
    }
    return fmt::format("{}\nUsage: {} [OPTIONS]{}{}\n{}{}\n{}\n", command->get_description(), name,
                       usage_of_positionals(*command), subcommands.empty() ? "" : " SUBCOMMAND",
                       option_sections(*command), subcommands, command->get_footer());
  }
};

}  // namespace

std::shared_ptr<CLI::FormatterBase> make_help_formatter() {
  return std::make_shared<HelpFormatter>();
}

std::string wrapped_help(const std::string& text) { return wrap_to_columns(text, kHelpColumns); }

}  // namespace snowflk::host::cli
