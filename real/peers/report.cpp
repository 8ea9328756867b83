#include "real/peers/report.hpp"

#include <algorithm>
#include <charconv>

namespace snowflk::real {
namespace {

constexpr std::size_t kReportedBytesMax = 1000;

template <class Number>
Number number_or_zero(std::string_view text) {
  Number value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  return error == std::errc{} && end == text.data() + text.size() ? value : 0;
}

/// Takes the text up to the next `end` off the front of `rest`.
std::string_view take_until(char end, std::string_view& rest) {
  const std::string_view taken = rest.substr(0, rest.find(end));
  rest.remove_prefix(std::min(taken.size() + 1, rest.size()));
  return taken;
}

}  // namespace

std::string printable(std::string_view text) {
  std::string shown{text};
  std::ranges::replace_if(shown, [](char letter) { return letter < ' ' || letter > '~'; }, '?');
  return shown;
}

Report::Report(std::string_view lines) {
  while (!lines.empty()) lines_.append(printable(take_until('\n', lines))).append("\n");
}

void Report::add(std::string_view name, std::string_view value) {
  lines_.append(name).append(":");
  lines_.append(printable(value.substr(0, kReportedBytesMax))).append("\n");
}

void Report::add(std::string_view name, std::span<const NodeId> ids) {
  std::string value;
  for (const NodeId id : ids) value += (value.empty() ? "" : ",") + std::to_string(id.value);
  add(name, value);
}

std::string_view Report::text(std::string_view name) const {
  for (std::string_view rest = lines_; !rest.empty();) {
    std::string_view line = take_until('\n', rest);
    if (take_until(':', line) == name) return line;
  }
  return {};
}

u64 Report::number(std::string_view name) const { return number_or_zero<u64>(text(name)); }

NodeId Report::id(std::string_view name) const { return NodeId{number_or_zero<u32>(text(name))}; }

std::vector<NodeId> Report::ids(std::string_view name) const {
  std::vector<NodeId> found;
  for (std::string_view rest = text(name); !rest.empty();) {
    const NodeId id{number_or_zero<u32>(take_until(',', rest))};
    if (!id.nobody()) found.push_back(id);
  }
  return found;
}

bool Report::lists(std::string_view name, NodeId node) const {
  const std::vector<NodeId> listed = ids(name);
  return std::ranges::find(listed, node) != listed.end();
}

}  // namespace snowflk::real
