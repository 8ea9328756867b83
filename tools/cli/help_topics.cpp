#include "tools/cli/help_topics.hpp"

#include <algorithm>
#include <sstream>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/nearest.hpp"
#include "sim/checkers/outcomes.hpp"
#include "sim/host/base/parse.hpp"
#include "sim/scenario/file/schema/schema.hpp"

namespace snowflk::host::cli {
namespace {

/// The properties in the order of the reference manual.
std::vector<sim::PropertySpec> listed_properties() {
  std::vector<sim::PropertySpec> specs;
  for (const sim::PropertySpec& spec : sim::kProperties) {
    if (spec.kind.empty()) continue;
    specs.insert(
        std::ranges::find(specs, spec.documented_before_property, &sim::PropertySpec::name), spec);
  }
  return specs;
}

std::string property_tables() {
  std::string text;
  std::optional<sim::PropertyGroup> group;
  for (const sim::PropertySpec& spec : listed_properties()) {
    if (std::exchange(group, spec.group) != spec.group) {
      if (!text.empty()) text += '\n';
      text += fmt::format("## {}\n\n", sim::kPropertyGroupTitles[static_cast<u8>(spec.group)]);
      text += "| property | kind | what must hold |\n| --- | --- | --- |\n";
    }
    text += fmt::format("| `{}` | {} | {} |\n", spec.name, spec.kind, spec.rule);
  }
  text += "\n## Why a property was not checked\n\n| reason | meaning |\n| --- | --- |\n";
  for (const sim::SkipReasonInfo& spec : sim::skip_reason_infos()) {
    text += fmt::format("| `{}` | {} |\n", name_of(spec.skip_reason), spec.meaning);
  }
  return text;
}

constexpr std::string_view kFaultsLineTable = R"(## line

A random run prints "faults seed=N: SETTINGS with RATES; injected: COUNTS". This table explains the
settings. A rate or a count is named after a key in the tables that follow, without its suffix:
`jam=19.8s` is `jam_every`. `snowflk help scenario` has the other keys, such as the node's limits.

| name | value | meaning |
| --- | --- | --- |
| `chaos` | duration | How long faults are injected, before the cluster is healed |
| `delay` | duration | Minimum message delay, plus the mean random delay |
| `write`, `sync`, `read` | duration | Mean latency of that disk operation |
| `down`, `pause` | duration | How long a node stays crashed or paused, on average |
| `cut` | duration | Mean duration of a partition |
| `stall`, `full` | duration | How long a disk stays stalled or full, on average |
| `clients`, `operations`, `keys`, `value_bytes` | integer | The size of the workload |
| `think` | duration | Mean time between a reply and the client's next request |
| `timeout` | duration | Client timeout |
| `election`, `heartbeat` | duration | Election timeout range, and heartbeat interval |
| `park` | duration | How long a node queues a request while it knows no leader |
| `request` | duration | A node's request timeout |
| `segment`, `batch`, `cache` | integer | Bytes in a log segment, a batch and the value cache |
| `empty` | fraction | Among the rates: the share of values that are empty |
| `pinned_clients` | fraction | Among the rates: the share of clients that are pinned to one node |
)";

std::string fault_tables() {
  const std::string keys = sim::scenario::reference_tables();
  std::string text{kFaultsLineTable};
  for (const std::string_view table : {"network", "disk", "clock", "faults"}) {
    text += '\n' + select_table_or_rows(keys, table);
  }
  return text;
}

}  // namespace

std::string topic_tables(std::string_view topic) {
  if (topic == "faults") return fault_tables();
  if (topic == "scenario" || topic == "scenarios") return sim::scenario::reference_tables();
  if (topic == "checks") return property_tables();
  return {};
}

std::string select_table_or_rows(const std::string& tables, std::string_view name) {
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

std::string suggest_table_or_row(const std::string& tables, std::string_view word) {
  std::vector<std::string_view> titles;
  std::vector<std::string_view> names;
  for (std::string_view rest = tables; !rest.empty();) {
    const std::string_view line = take_line(rest);
    if (line.starts_with("## ")) names.push_back(titles.emplace_back(line.substr(3)));
    if (line.starts_with("| `")) names.push_back(line.substr(3, line.find('`', 3) - 3));
  }
  if (const auto closest = nearest(word, names)) {
    return fmt::format("The nearest is \"{}\".", *closest);
  }
  return fmt::format("The tables are \"{}\".", fmt::join(titles, "\", \""));
}

std::string suggest_topic(std::string_view word) {
  std::vector<std::string_view> names{"scenario", "checks", "faults"};
  for (const sim::PropertySpec& spec : listed_properties()) names.push_back(spec.name);
  const auto closest = nearest(word, names);
  return closest ? fmt::format("The nearest help topic is \"{}\".", *closest)
                 : R"(The other help topics are "scenario", "checks" and "faults".)";
}

std::string property_help(std::string_view name) {
  if (const sim::PropertySpec* spec = sim::find_property(name)) {
    if (spec->kind.empty()) return property_help(spec->rule);
    return fmt::format("{} ({}): {}", spec->name, spec->kind, spec->rule);
  }
  for (const sim::SkipReasonInfo& spec : sim::skip_reason_infos()) {
    if (name_of(spec.skip_reason) == name) {
      return fmt::format("{} (skip reason): {}", name, spec.meaning);
    }
  }
  return {};
}

}  // namespace snowflk::host::cli
