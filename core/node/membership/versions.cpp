#include "core/node/membership/versions.hpp"

#include <algorithm>

namespace snowflk::node {

std::string text_of(const std::vector<NodeId>& members) {
  std::string text = members.size() == 1 ? "member " : "members ";
  for (const NodeId member : members) {
    if (member != members.front()) text += ", ";
    text += std::to_string(member.value);
  }
  return text;
}

Versions::Versions(const std::vector<NodeId>& members, NodeId self, u16 own, u16 first)
    : first_(first) {
  for (const NodeId member : members) {
    members_.push_back({.id = member, .version = member == self ? own : u16{0}});
  }
}

void Versions::heard(NodeId member, u16 version) {
  const auto found = std::ranges::find(members_, member, &Member::id);
  if (found != members_.end()) found->version = version;
}

u16 Versions::of(NodeId member) const {
  const auto found = std::ranges::find(members_, member, &Member::id);
  return found == members_.end() ? u16{0} : found->version;
}

u16 Versions::common() const {
  u16 common = UINT16_MAX;
  for (const Member& member : members_) common = std::min(common, member.version);
  return common;
}

std::vector<NodeId> Versions::behind(u16 version) const {
  std::vector<NodeId> behind;
  for (const Member& member : members_) {
    if (member.version < version) behind.push_back(member.id);
  }
  return behind;
}

u16 Versions::in_use(LogIndex commit) const {
  const u16 version = begun_by(commit).second;
  return version != 0 ? version : first_;
}

std::pair<LogIndex, u16> Versions::begun_by(LogIndex index) const {
  std::pair<LogIndex, u16> last{};
  for (const Begun& begun : begun_) {
    if (begun.index <= index) last = {begun.index, begun.version};
  }
  return last;
}

bool Versions::refuses(NodeId member) const {
  const u16 version = of(member);
  return version != 0 && version < needed();
}

}  // namespace snowflk::node
