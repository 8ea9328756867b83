#include "sim/systems/full/check/state/divergence_contained.hpp"

#include <algorithm>

#include "core/node/audit/comparison.hpp"
#include "core/node/membership/member_directories.hpp"
#include "core/node/node.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/systems/full/check/causes/damage_record.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kKeySpacePositions = u64{1} << 32;

Violation divergence_violation(const StepView& view, const std::string& what) {
  return make_step_violation(view, "divergence_contained", what);
}

bool is_snapshot_chunk(const node::Send& send) {
  const auto kind = peek_kind(send.frame);
  return kind == wire::kFrameKindOf<wire::InstallSnapshot> ||
         kind == wire::kFrameKindOf<wire::InstallState>;
}

/// The size of the key range that `frame` is about, or 0 unless it is a `Message`.
template <class Message>
u64 positions_named_in(Bytes frame) {
  if (peek_kind(frame) != wire::kFrameKindOf<Message>) return 0;
  const auto round = peek_fields<Message>(frame);
  return round ? kKeySpacePositions >> node::KeySlice{round->slice}.bits() : 0;
}

/// The size of the key range of the round that the node has begun or heard the result of in this
/// step. The end of a leader's own round is not visible if no peer is connected then.
u64 positions_compared_in(const StepView& view) {
  u64 positions = positions_named_in<wire::ComparisonResult>(view.received_frame);
  for (const node::Send& send : view.sends) {
    positions = std::max(positions, positions_named_in<wire::CompareRequest>(send.frame));
  }
  return positions;
}

}  // namespace

Finding DivergenceContained::observe(const Host& host, const StepView& view) {
  if (!has_divergence_been_reported_ && !has_event<node::StatesCompared>(view.events)) return {};
  has_divergence_been_reported_ = true;
  view.mark_property_checked("divergence_contained");
  const node::Node& node = *view.state;
  Member& member = members_[view.node.value - 1];
  if (Finding finding = view.booted ? check_restart(host, view, member) : std::nullopt) {
    return finding;
  }
  const Verdict now{.is_suspect = node.directories().suspect_slice_midpoint() != 0,
                    .has_diverged = node.directories().state_has_diverged()};
  if (now.is_suspect && member.current.is_suspect &&
      std::ranges::any_of(view.sends, is_snapshot_chunk)) {
    return divergence_violation(view, "sends a snapshot, though its own state may be wrong");
  }
  if (const node::ComparisonResult& result = node.comparison().result();
      view.raft != nullptr && result.agreement != node::Agreement::no_majority &&
      std::ranges::count(result.differing, view.node) != 0) {
    return divergence_violation(view, "keeps serving, though its state differs from a majority's");
  }
  if (now.is_suspect && view.raft != nullptr && !node.comparison().is_state_suspect()) {
    return divergence_violation(view, "trusts its state, which its directory records as suspect");
  }
  // While booting, a node may have read a verdict that a killed process left unsynced.
  const bool is_saved = view.halt.empty() && node.phase() != node::Phase::booting &&
                        node.disk_is_idle() && !may_lack_space(host);
  member.durable = {.is_suspect = now.is_suspect && (member.durable.is_suspect || is_saved),
                    .has_diverged = now.has_diverged && (member.durable.has_diverged || is_saved)};
  member.current = now;
  return check_resolution(view, member);
}

Finding DivergenceContained::check_restart(const Host& host, const StepView& view,
                                           const Member& member) {
  const node::Node& node = *view.state;
  const bool is_suspect = node.directories().suspect_slice_midpoint() != 0;
  const bool is_trusted = node.options().clears_suspected_divergence;
  if (is_trusted && is_suspect) {
    return divergence_violation(view, "still suspects its state, though the operator trusts it");
  }
  if (!has_intact_files(host.disk) || host.may_have_other_directory() ||
      host.has_wrong_member_list || !view.halt.empty()) {
    return std::nullopt;
  }
  if (member.durable.has_diverged && !node.directories().state_has_diverged()) {
    return divergence_violation(view, "forgets in a restart that its state has diverged");
  }
  if (member.durable.is_suspect && !is_suspect && !is_trusted) {
    return divergence_violation(view, "forgets in a restart that its state is suspect");
  }
  return std::nullopt;
}

// Any key may have caused a difference, so only rounds that cover all keys resolve it. A node may
// also learn that it is the one to be rebuilt, or become the only voter, which confirms itself.
Finding DivergenceContained::check_resolution(const StepView& view, Member& member) {
  const node::Comparison& comparison = view.state->comparison();
  const bool is_unresolved = view.raft != nullptr && comparison.has_unresolved_divergence();
  if (!std::exchange(member.has_unresolved_divergence, is_unresolved)) {
    member.compared_positions = 0;
    return std::nullopt;
  }
  member.compared_positions += positions_compared_in(view);
  const auto is_this_node = [&](NodeId node) { return node == view.node; };
  if (is_unresolved || view.raft == nullptr || member.compared_positions >= kKeySpacePositions ||
      comparison.differs_from_majority() ||
      view.state->members().holds_for_majority(is_this_node)) {
    return std::nullopt;
  }
  return divergence_violation(view,
                              "considers a divergence resolved before all keys were compared");
}

}  // namespace snowflk::sim
