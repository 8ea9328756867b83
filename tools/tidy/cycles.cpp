// Finds include cycles between files, and between sibling folders.
#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "tools/tidy/tidy.hpp"

namespace snowflk::tidy {
namespace {

struct Dependency {
  std::string file;
  int line = 0;
  std::string target;
};

/// For each node, its successors, each with the first include that creates the edge.
using DependencyGraph = std::map<std::string, std::map<std::string, Dependency>>;

/// The text between the first two of these delimiters; empty if there are none.
std::string delimited_name(std::string_view text, std::string_view delimiters) {
  const std::size_t open = text.find_first_of(delimiters);
  if (open == std::string_view::npos) return {};
  text.remove_prefix(open + 1);
  return std::string{text.substr(0, text.find_first_of(delimiters))};
}

/// The path that a line of C++ includes; empty for other lines.
std::string include_target(std::string_view line) {
  if (!line.starts_with("#include")) return {};
  const std::string name = delimited_name(line, "\"<>");
  return name.starts_with("snowflk/") ? "core/public/" + name : name;
}

/// The path that a line of formatted TypeScript imports or re-exports; empty for other lines.
std::string import_target(const std::filesystem::path& file, std::string_view line) {
  const bool is_import_line = line.starts_with("import ") || line.starts_with("} from ") ||
                              (line.starts_with("export ") && line.contains(" from "));
  const std::string name = delimited_name(line, "'\"");
  if (!is_import_line || !name.starts_with('.')) return {};
  std::filesystem::path target = file.parent_path() / name;
  return target.replace_extension(".ts").lexically_normal().generic_string();
}

std::vector<Dependency> dependencies_of(const Source& source) {
  const bool is_typescript = source.path.ends_with(".ts");
  if (!is_typescript && !source.path.ends_with(".cpp") && !source.path.ends_with(".hpp") &&
      !source.path.ends_with(".cc")) {
    return {};
  }
  const std::string code = is_typescript ? source.text : blank_comments_and_literals(source.text);
  std::vector<Dependency> dependencies;
  int line_number = 0;
  for (const std::string_view line : lines_of(code)) {
    ++line_number;
    std::string target = is_typescript ? import_target(source.path, line) : include_target(line);
    if (!target.empty()) dependencies.push_back({source.path, line_number, std::move(target)});
  }
  return dependencies;
}

/// The node that contains `path` in the deepest folder that it shares with `other`: a subfolder
/// such as "sim/base/", or "sim/*" for the files directly in that folder.
std::string sibling_folder_containing(const std::string& path, const std::string& other) {
  const std::string common{path.begin(), std::ranges::mismatch(path, other).in1};
  const std::size_t begin = common.rfind('/') + 1;  // npos + 1 is 0
  const std::size_t end = path.find('/', begin);
  return end == std::string::npos ? path.substr(0, begin) + "*" : path.substr(0, end + 1);
}

/// The nodes of a shortest cycle, from `start` back to `start`; empty if there is none.
std::vector<std::string> shortest_cycle(const DependencyGraph& graph, const std::string& start) {
  std::vector<std::vector<std::string>> paths{{start}};
  std::set<std::string_view> visited;
  for (std::size_t at = 0; at < paths.size(); ++at) {
    const auto node = graph.find(paths[at].back());
    if (node == graph.end()) continue;
    for (const auto& [next, dependency] : node->second) {
      if (!visited.insert(next).second) continue;
      std::vector<std::string> path = paths[at];
      path.push_back(next);
      if (next == start) return path;
      paths.push_back(std::move(path));
    }
  }
  return {};
}

Finding describe_cycle(const DependencyGraph& graph, const std::vector<std::string>& cycle) {
  std::string message = "include cycle: " + cycle[0];
  std::string includes;
  for (std::size_t at = 1; at < cycle.size(); ++at) {
    const Dependency& edge = graph.at(cycle[at - 1]).at(cycle[at]);
    message += " -> " + cycle[at];
    includes += "\n  " + to_text(Finding{edge.file, edge.line, "includes " + edge.target});
  }
  const Dependency& first = graph.at(cycle[0]).at(cycle[1]);
  return {first.file, first.line, message + includes};
}

}  // namespace

std::vector<Finding> check_cycles(std::span<const Source> sources) {
  // Files and folders have distinct names, so one graph holds both.
  DependencyGraph graph;
  for (const Source& source : sources) {
    for (const Dependency& dependency : dependencies_of(source)) {
      graph[dependency.file].emplace(dependency.target, dependency);
      const std::string from = sibling_folder_containing(dependency.file, dependency.target);
      const std::string to = sibling_folder_containing(dependency.target, dependency.file);
      if (from != to) graph[from].emplace(to, dependency);
    }
  }
  std::vector<Finding> findings;
  std::set<std::string> reported;
  for (const auto& [node, edges] : graph) {
    if (reported.contains(node)) continue;
    const std::vector<std::string> cycle = shortest_cycle(graph, node);
    if (cycle.empty()) continue;
    reported.insert(cycle.begin(), cycle.end());
    findings.push_back(describe_cycle(graph, cycle));
  }
  return findings;
}

}  // namespace snowflk::tidy
