// Brings a running cluster to the members, or to the leader, that an operator wants.
//
// Each step follows from what the cluster says at that moment. So a command can be repeated after a
// crash, and goes on under another leader.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "real/client/cluster_view.hpp"

namespace snowflk::real {

inline constexpr Duration kDoubtPatience = seconds(3);

struct NextStep {
  enum class Kind : u8 {
    done,
    send,
    wait,
    doubt,  // It is refused if that lasts: a node may just be starting, or a leader be new.
    refuse,
    fail,
  };
  Kind kind;
  std::string text;                  // of send: what to print once it is accepted
  std::vector<std::string> words{};  // of send
  u64 progress = 0;                  // of wait: it changes while the wait leads somewhere
};

/// `accepted`: how many of its commands the cluster has accepted.
using Planner = std::function<NextStep(const ClusterView&, const Report& leader, u64 accepted)>;

/// All lists are ascending.
struct WantedMembers {
  std::vector<NodeId> added{};  // They become learners first.
  std::vector<NodeId> promoted{};
  std::vector<NodeId> removed{};  // in the same change as the promotions
  std::optional<Member> moved{};
  bool allows_weaker = false;  // A newcomer may guard less than the members.
};

/// Why `id` guards too little to be admitted; nothing if it does not.
std::optional<std::string> why_too_weak(NodeId id, const ClusterView& view);
Planner plan_members(const WantedMembers& wanted);
/// `target`: nobody if any other voter will do.
Planner plan_transfer(NodeId target);
/// Nothing: `id` has applied the entry `index`.
std::optional<NextStep> wait_for_member(NodeId id, u64 index, const ClusterView& view,
                                        const Report& leader);

/// Takes the steps of `plan`, and shows each but the last. Returns the text of that one. The
/// failure is lasting if the plan is refused. `timeout`: without progress.
Result<std::string> follow_plan(ClusterContact& contact, Duration timeout, const Planner& plan,
                                const std::function<void(const NextStep&)>& show);

}  // namespace snowflk::real
