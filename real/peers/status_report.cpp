#include "real/peers/status_report.hpp"

#include <algorithm>

#include "real/os/text.hpp"

namespace snowflk::real {
namespace {

constexpr std::size_t kFieldValueBytesMax = 1000;

}  // namespace

std::string printable(std::string_view text) {
  std::string sanitized{text};
  std::ranges::replace_if(sanitized, [](char letter) { return letter < ' ' || letter > '~'; }, '?');
  return sanitized;
}

StatusReport::StatusReport(std::string_view lines) {
  while (!lines.empty()) lines_.append(printable(take_field(lines, '\n'))).append("\n");
}

void StatusReport::add(std::string_view name, std::string_view value) {
  lines_.append(name).append(":");
  lines_.append(printable(value.substr(0, kFieldValueBytesMax))).append("\n");
}

void StatusReport::add(std::string_view name, std::span<const NodeId> ids) {
  add(name, join_ids(ids));
}

std::string_view StatusReport::text(std::string_view name) const {
  for (std::string_view rest = lines_; !rest.empty();) {
    std::string_view line = take_field(rest, '\n');
    if (take_field(line, ':') == name) return line;
  }
  return {};
}

u64 StatusReport::number(std::string_view name) const {
  return parse_int<u64>(text(name)).value_or(0);
}

NodeId StatusReport::id(std::string_view name) const {
  return {parse_int<u32>(text(name)).value_or(0)};
}

std::vector<NodeId> StatusReport::ids(std::string_view name) const {
  std::vector<NodeId> found;
  for (std::string_view rest = text(name); !rest.empty();) {
    const NodeId id{parse_int<u32>(take_field(rest, ',')).value_or(0)};
    if (!id.nobody()) found.push_back(id);
  }
  return found;
}

bool StatusReport::field_contains(std::string_view name, NodeId node) const {
  const std::vector<NodeId> listed = ids(name);
  return std::ranges::find(listed, node) != listed.end();
}

}  // namespace snowflk::real
