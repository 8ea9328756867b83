#include "sim/systems/core_raft/message_rules.hpp"

#include <utility>

#include "core/base/describe.hpp"
#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {
namespace {

ViolatedProperty property_of(raft::Contradiction contradiction) {
  switch (contradiction) {
    case raft::Contradiction::second_leader_of_a_term: return "election_safety";
    case raft::Contradiction::lacks_a_committed_entry: return "leader_completeness";
    case raft::Contradiction::answers_what_was_not_asked: return "answers_match_questions";
    case raft::Contradiction::leaps_in_terms: return "terms_count_elections";
  }
  return "contradictions";
}

std::string_view describe_contradiction(raft::Contradiction contradiction) {
  switch (contradiction) {
    case raft::Contradiction::second_leader_of_a_term: return "that term has another leader";
    case raft::Contradiction::lacks_a_committed_entry:
      return "the sender claims to be the leader, but lacks a committed entry";
    case raft::Contradiction::answers_what_was_not_asked:
      return "the message answers a request that was never made";
    case raft::Contradiction::leaps_in_terms:
      return "the message's term is further ahead than elections can explain";
  }
  return "?";
}

}  // namespace

Finding check_contradictions(const StepView& view) {
  Finding finding;
  const auto expected = expected_rejection(view.impossible);
  if (expected) view.mark_property_checked("contradictions");
  if (!view.received_from.nobody()) view.mark_property_checked("answers_match_questions");
  if (!view.received_from.nobody()) view.mark_property_checked("terms_count_elections");
  bool was_rejected_as_expected = !expected;
  for_each_event(view, [&](const raft::MessageRefused& rejection) {
    if (rejection.contradiction == expected) was_rejected_as_expected = true;
    if (finding || expected) return;
    finding = violation_of(property_of(rejection.contradiction),
                           "node " + text_of(view.node) + " refused a message from node " +
                               text_of(rejection.from) + " in term " +
                               std::to_string(view.term.value) + " at " + text_of(view.at) + ": " +
                               std::string(describe_contradiction(rejection.contradiction)));
  });
  if (was_rejected_as_expected) return finding;
  return violation_of(property_of(*expected),
                      "node " + text_of(view.node) + " accepted an impossible message from node " +
                          text_of(view.received_from) + " at " + text_of(view.at) + ": " +
                          std::string(describe_contradiction(*expected)));
}

Finding MonotonicReadIds::observe(const StepView& view) {
  raft::ReadId& last_id = last_read_ids_[view.node.value - 1];
  // Ids derive from the restart counter, which starts over in a new data directory.
  if (view.started_on_new_directory && has_event<node::Started>(view.events)) last_id = {};
  for (const node::Send& send : view.sends) {
    if (peek_kind(send.frame) != wire::kFrameKindOf<raft::ReadIndex>) continue;
    view.mark_property_checked("fresh_read_ids");
    const auto request = peek_fields<raft::ReadIndex>(send.frame);
    const raft::ReadId previous_id = last_id;
    if (!request || std::exchange(last_id, request->read) < request->read) continue;
    return violation_of(
        "fresh_read_ids",
        "node " + text_of(view.node) + " asked for a read index at " + text_of(view.at) +
            " with an id that is not higher than its earlier ids: expected above " +
            std::to_string(previous_id.value) + ", got " + std::to_string(last_id.value));
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
