#include "sim/base/text/configuration_text.hpp"

#include <functional>

namespace snowflk::sim {

std::string text_of(const raft::Configuration& members) {
  const auto list = [&](auto predicate) {
    std::string text;
    for (const raft::Member& member : members.members()) {
      if (std::invoke(predicate, member)) text += " n" + std::to_string(member.id.value);
    }
    return text;
  };
  const std::string learners = list([](const raft::Member& it) { return !it.votes(); });
  return "voters" + list(&raft::Member::is_voter) +
         (members.is_joint() ? " (joint with" + list(&raft::Member::is_outgoing) + ")" : "") +
         (learners.empty() ? "" : ", learners" + learners);
}

std::optional<raft::Configuration> parse_configuration(std::string_view text, u32 nodes) {
  const std::size_t learners = std::min(text.find(", learners"), text.size());
  const std::size_t joint = std::min(text.find(" (joint with"), learners);
  std::vector<raft::Member> members;
  for (u32 id = 1; id <= nodes; ++id) {
    const std::string name = " n" + std::to_string(id);
    if (!text.contains(name)) continue;
    members.push_back({.id = {id},
                       .is_voter = text.substr(0, joint).contains(name),
                       .is_outgoing = text.substr(joint, learners - joint).contains(name)});
  }
  auto parsed = raft::Configuration::of(std::move(members), NodeId{nodes});
  return parsed && text_of(*parsed) == text ? parsed : std::nullopt;
}

}  // namespace snowflk::sim
