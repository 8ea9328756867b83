#include "sim/systems/full/faults/operator.hpp"

#include <algorithm>

#include "sim/clients/random_call.hpp"
#include "sim/systems/full/faults/replacement.hpp"

namespace snowflk::sim {
namespace {

constexpr Duration kOperatorTimeout = seconds(3);

/// Builds a RAFT.CHANGE command and tracks the resulting set of voters.
class MembershipChangeBuilder {
 public:
  MembershipChangeBuilder(const World& world, const raft::Configuration& members) : world_(world) {
    for (const raft::Member& member : members.members()) {
      if (member.is_voter) voters_.push_back(member.id);
    }
  }

  void add_step(std::string_view verb, NodeId member) {
    append_member_change_clause(world_, verb, member, words_);
    if (verb == "remove" || verb == "promote") std::erase(voters_, member);
    if (verb == "promote") voters_.push_back(member);
  }
  [[nodiscard]] const std::vector<std::string>& words() const { return words_; }
  [[nodiscard]] bool is_empty() const { return words_.size() == 1; }
  /// Returns true if the voters whose disks may be corrupted remain a minority. An empty voter set
  /// passes, because the leader rejects that change anyway.
  [[nodiscard]] bool is_within_fault_model() const {
    const auto damageable_count =
        std::ranges::count_if(voters_, [&](NodeId id) { return world_.faults().may_damage(id); });
    return damageable_count == 0 || static_cast<std::size_t>(damageable_count) * 2 < voters_.size();
  }

 private:
  const World& world_;
  std::vector<NodeId> voters_;
  std::vector<std::string> words_{"RAFT.CHANGE"};
};

void add_random_nodes(const World& world, const raft::Configuration& members, Prng& prng,
                      MembershipChangeBuilder& change) {
  for (u32 id = members.highest().value + 1; id <= world.size(); ++id) {
    if (!is_ready_to_join(world, NodeId{id}) || !prng.chance({change.is_empty() ? 4U : 2U, 6})) {
      break;
    }
    change.add_step("add", NodeId{id});
  }
}

/// Removes `first` and random other members, occasionally most of the cluster.
void remove_random_members(NodeId first, const raft::Configuration& members, Prng& prng,
                           MembershipChangeBuilder& change) {
  change.add_step("remove", first);
  const Ratio removal_probability = prng.chance({1, 3}) ? Ratio{4, 5} : Ratio{1, 5};
  for (const NodeId other : members.ids()) {
    if (other != first && prng.chance(removal_probability)) change.add_step("remove", other);
  }
}

}  // namespace

void Operator::send_command(Prng& prng, const std::vector<std::string>& words) {
  const std::vector<NodeId>& members = world_.members().ids();
  const NodeId random_member = members[prng.below(members.size())];
  const NodeId recipient =
      prng.chance({1, 2}) || world_.leader().nobody() ? random_member : world_.leader();
  ScriptControls{world_}.propose(
      recipient, std::vector<std::string_view>(words.begin(), words.end()), kOperatorTimeout);
}

void Operator::change_members(NodeId preferred_node) {
  Prng& prng = world_.faults().target_stream(FaultClass::change);
  const raft::Configuration members = world_.members().after_joint();
  const bool uses_preferred_node = members.has(preferred_node) || prng.chance({1, 8});
  const NodeId member =
      uses_preferred_node ? preferred_node : world_.membership().after(preferred_node);
  MembershipChangeBuilder change{world_, members};
  const bool was_within_fault_model = change.is_within_fault_model();
  for (const raft::Member& learner : members.members()) {
    if (!learner.is_voter && prng.chance({2, 3})) change.add_step("promote", learner.id);
  }
  const bool has_promotions = !change.is_empty();
  add_random_nodes(world_, members, prng, change);
  // Node ids are not reused, so shrink less often once every node has been a member.
  const bool has_no_spare_nodes =
      members.ids().size() <= 3 && members.highest().value == world_.size();
  const u32 standalone_removal_eighths = has_no_spare_nodes ? 1 : 4;
  const u32 combined_removal_eighths = has_promotions ? 4 : 0;
  if (prng.chance({change.is_empty() ? standalone_removal_eighths : combined_removal_eighths, 8})) {
    remove_random_members(member, members, prng, change);
  }
  if (change.is_empty() && !prng.chance({1, 3})) return;
  if (change.is_empty()) change.add_step("address", member);
  if (was_within_fault_model && !change.is_within_fault_model()) return;
  world_.faults().count(FaultClass::change);
  send_command(prng, change.words());
}

void Operator::transfer(NodeId member) {
  Prng& prng = world_.faults().target_stream(FaultClass::transfer);
  world_.faults().count(FaultClass::transfer);
  std::vector<std::string> words{"RAFT.TRANSFER"};
  if (member != world_.leader()) words.push_back(std::to_string(member.value));
  send_command(prng, words);
}

void Operator::issue_random_command(NodeId member) {
  Prng& prng = world_.faults().target_stream(FaultClass::command);
  world_.faults().count(FaultClass::command);
  // BGREWRITEAOF is the only admin command that the core receives as a dedicated input.
  if (prng.chance({1, 3})) {
    return ScriptControls{world_}.inject_input(member, ScriptedInput::compact);
  }

  std::vector<std::string> words;
  const auto argument_for = [&](std::string_view name) {
    const bool is_first_argument = words.size() == 1;  // Later member arguments are random.
    const bool is_mistyped = prng.chance({1, 4});
    if (name == "directory") {
      return std::to_string(directory_of(world_, member) + (is_mistyped ? 1 : 0));
    }
    return std::to_string(is_first_argument && !is_mistyped ? member.value
                                                            : prng.below(world_.size() + 2));
  };
  draw_command_from_syntax(prng, 3, argument_for, words, CommandSet::admin);
  if (words.front() == "raft.giveup") world_.healing().record_outdated_members();
  const NodeId recipient{static_cast<u32>(1 + prng.below(world_.size()))};
  const std::vector<std::string_view> call{words.begin(), words.end()};
  ScriptControls{world_}.propose(recipient, call, kOperatorTimeout);
}

}  // namespace snowflk::sim
