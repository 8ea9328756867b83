#include "sim/systems/full/check/state/state_digest.hpp"

#include <utility>

#include "core/base/describe.hpp"
#include "core/node/node.hpp"

namespace snowflk::sim {
namespace {

std::string term_text(const StepView& view, LogIndex index) {
  if (view.log == nullptr || index > view.log->last_index()) return {};
  return " of term " + std::to_string(view.log->term_at(index).value);
}

}  // namespace

Finding StateDigest::observe(const StepView& view) {
  Finding finding;
  const auto keep_first_finding = [&](Finding found) {
    if (!finding) finding = std::move(found);
  };
  for_each_event(
      view,
      [&](const node::Applied& applied) {
        keep_first_finding(compare(view, applied.index, applied.digest));
      },
      [&](const node::Restored& restored) {
        keep_first_finding(compare(view, restored.index, restored.digest));
      },
      [&](const node::CorruptValueSkipped&) {
        if (view.state != nullptr && view.state->members().is_only_voter(view.node)) {
          skipped_corrupt_value_ = true;
        }
      });
  return finding;
}

Finding StateDigest::compare(const StepView& view, LogIndex index, u64 digest) {
  if (skipped_corrupt_value_) return view.skip("state_digest", SkipReason::lost_value);
  if (states_.size() <= index.value) states_.resize(index.value + 1);
  State& recorded = states_[index.value];
  if (!recorded.node.nobody()) view.mark_property_checked("state_digest");
  if (recorded.node.nobody()) recorded = State{.digest = digest, .node = view.node};
  // Every entry must change the digest; a constant digest would pass the comparison trivially.
  if (view.state != nullptr && index.value > 1 && !states_[index.value - 1].node.nobody() &&
      states_[index.value - 1].digest == digest) {
    return violation_of("state_digest", "entry " + std::to_string(index.value) +
                                            " has not changed the digest of node " +
                                            text_of(view.node) +
                                            ", though every applied entry must change it");
  }
  if (recorded.digest == digest) return std::nullopt;
  const std::string subject_text = recorded.node == view.node
                                       ? "two starts of node "
                                       : "nodes " + text_of(recorded.node) + " and ";
  return violation_of("state_digest",
                      subject_text + text_of(view.node) + " have different states after entry " +
                          std::to_string(index.value) + term_text(view, index) + " (seen at " +
                          text_of(view.at) + "): expected digest " +
                          std::to_string(recorded.digest) + ", got " + std::to_string(digest));
}

}  // namespace snowflk::sim
