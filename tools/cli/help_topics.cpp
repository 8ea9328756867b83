#include "tools/cli/help_topics.hpp"

#include <sstream>

#include <fmt/format.h>

#include "sim/check/property_table.hpp"
#include "sim/scenario/file/key_tables.hpp"

namespace snowflk::tools {
namespace {

std::string property_tables() {
  std::string text;
  for (const sim::PropertyGroup& group : sim::property_groups()) {
    if (!text.empty()) text += '\n';
    text += fmt::format("## {}\n\n", group.title);
    text += "| property | kind | what must hold |\n| --- | --- | --- |\n";
    for (const sim::PropertyRow& row : group.rows) {
      text += fmt::format("| `{}` | {} | {} |\n", row.name, row.kind, row.rule);
    }
  }
  return text;
}

}  // namespace

std::string topic_tables(std::string_view topic) {
  if (topic == "scenario" || topic == "scenarios") return sim::scenario::reference_tables();
  if (topic == "checks") return property_tables();
  return {};
}

std::string part_of_tables(const std::string& tables, std::string_view name) {
  if (const std::size_t at = tables.find(fmt::format("## {}\n", name)); at != std::string::npos) {
    return tables.substr(at, tables.find("\n## ", at) - at);
  }
  std::string part;
  std::string head;
  std::istringstream lines{tables};
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("## ")) head = part.empty() ? "" : "\n";
    if (!line.starts_with("| `")) head += line + '\n';
    if (line.starts_with(fmt::format("| `{}` |", name))) part += fmt::format("{}{}\n", head, line);
  }
  return part;
}

std::string property_help(std::string_view name) {
  for (const sim::PropertyGroup& group : sim::property_groups()) {
    for (const sim::PropertyRow& row : group.rows) {
      if (row.name == name) return fmt::format("{} ({}): {}", row.name, row.kind, row.rule);
    }
  }
  return {};
}

}  // namespace snowflk::tools
