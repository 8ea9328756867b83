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
    : members_(members), heard_{{.id = self, .version = own}}, first_(first) {}

void Versions::record_version(NodeId member, u16 version) {
  auto at = std::ranges::lower_bound(heard_, member, {}, &PeerVersion::id);
  if (at == heard_.end() || at->id != member) at = heard_.insert(at, {.id = member});
  at->version = version;
}

void Versions::forget_non_member(NodeId node) {
  if (std::ranges::binary_search(members_, node)) return;
  std::erase_if(heard_,
                [&](const PeerVersion& record_version) { return record_version.id == node; });
}

u16 Versions::of(NodeId member) const {
  const auto found = std::ranges::find(heard_, member, &PeerVersion::id);
  return found == heard_.end() ? u16{0} : found->version;
}

u16 Versions::common() const {
  u16 common = UINT16_MAX;
  for (const NodeId member : members_) common = std::min(common, of(member));
  return common;
}

std::vector<NodeId> Versions::behind(u16 version) const {
  std::vector<NodeId> behind;
  for (const NodeId member : members_) {
    if (of(member) < version) behind.push_back(member);
  }
  return behind;
}

u16 Versions::in_use(LogIndex commit) const {
  const u16 version = last_activation_at(commit).second;
  return version != 0 ? version : first_;
}

std::pair<LogIndex, u16> Versions::last_activation_at(LogIndex index) const {
  std::pair<LogIndex, u16> last{};
  for (const Activation& activation : begun_) {
    if (activation.index <= index) last = {activation.index, activation.version};
  }
  return last;
}

bool Versions::refuses(NodeId member) const {
  const u16 version = of(member);
  return version != 0 && version < needed();
}

}  // namespace snowflk::node
