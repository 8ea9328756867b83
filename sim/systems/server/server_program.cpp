#include "sim/systems/server/server_program.hpp"

#include <optional>

#include "snowflk/protocol.hpp"

namespace snowflk::sim::server {
namespace {

/// The length of the braces at the start of `text` with their contents, or 0 if they do not close.
std::size_t braced_length(std::string_view text) {
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '{') depth += 1;
    if (text[at] == '}' && --depth == 0) return at + 1;
  }
  return 0;
}

std::string list_nodes(std::string_view pattern, const Placement& placement, bool includes_own) {
  std::string list;
  for (u32 node = 1; node <= placement.nodes; ++node) {
    if (node == placement.machine && !includes_own) continue;
    if (!list.empty()) list += ',';
    list += expand_placeholders(pattern, {node, placement.nodes, placement.start});
  }
  return list;
}

std::optional<std::string> value_of(std::string_view placeholder, const Placement& placement) {
  const std::size_t colon = placeholder.find(':');
  const std::string_view name = placeholder.substr(0, colon);
  const bool has_pattern = colon != std::string_view::npos;
  const std::string_view pattern = has_pattern ? placeholder.substr(colon + 1) : "{ip}";
  if (name == "peers" || name == "others") return list_nodes(pattern, placement, name == "peers");
  if (name == "first" && has_pattern) {
    return placement.start == 1 ? expand_placeholders(pattern, placement) : "";
  }
  if (placeholder == "first") return placement.start == 1 ? "true" : "false";
  if (placeholder == "id") return std::to_string(placement.machine);
  if (placeholder == "ip") return ip_text(ip_of(placement.machine));
  if (placeholder == "name") return machine_name(placement.machine);
  if (placeholder == "nodes") return std::to_string(placement.nodes);
  if (placeholder == "start") return std::to_string(placement.start);
  return std::nullopt;
}

}  // namespace

const ServerProgram& program_of(const WorldOptions& options) { return *options.user_code->server; }

std::string expand_placeholders(std::string_view command, const Placement& placement) {
  std::string expanded;
  while (!command.empty()) {
    const bool may_be_placeholder = command[0] == '{' && !expanded.ends_with('$');
    const std::size_t length = may_be_placeholder ? braced_length(command) : 0;
    const auto value =
        length == 0 ? std::nullopt : value_of(command.substr(1, length - 2), placement);
    expanded += value ? *value : command.substr(0, 1);
    command.remove_prefix(value ? length : 1);
  }
  return expanded;
}

}  // namespace snowflk::sim::server
