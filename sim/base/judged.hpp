// Which properties a run has judged, and why it has not judged the others.
//
// A check says so where it makes its comparison, and names an excuse where it leaves one out. A
// property counts as judged if that happened once. sim/check/outcomes.hpp reports the result.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "core/base/assert.hpp"
#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim {

// clang-format off
inline constexpr auto kJudgedNames = std::to_array<std::string_view>({
    "election_safety", "leader_append_only", "log_matching", "leader_completeness",
    "state_machine_safety", "refinement", "election_restriction", "commit_restriction",
    "committed_is_stored", "elected_by_majority", "only_conflicts_removed",
    "vote_once", "acknowledged_entries", "echoes_own_term", "fresh_read_ids", "fresh_reads",
    "true_beliefs", "answers_match_questions", "terms_count_elections", "contradictions",
    "exclusive_lease", "promised_lease", "true_removal", "orderly_transfers",
    "removed_stays_out", "stands_at_timeout", "undisturbed_leader", "election_patience",
    "pre_vote_first", "no_promise_by_a_leader", "promise_changes_nothing", "match_index_rises",
    "whole_terms_skipped", "clean_stops", "leader_has_room", "stable_leader", "message_storm",
    "terms_rise", "interface", "no_exception", "agreement", "keydir_matches_map", "model_agrees",
    "comes_back", "damage_is_noticed", "log_end_recorded", "ends_in_time",
    "equal_states", "rebuilt_state", "invariant", "state_digest", "true_alarms",
    "stamps_never_fall", "no_early_expiry", "stamp_pace", "metadata_in_turn", "id_stored_twice",
    "patch_restores", "whole_snapshot", "install_keeps_log", "rebuilt_up_to_date",
    "log_as_listed", "log_kept_for_repairs", "log_kept_for_followers", "kept_for_others",
    "drop_leaves_majority", "hint_copy_is_used", "acknowledged_survives", "refusal_without_rot",
    "damaged_frame", "foreign_frame", "bounded_steps", "true_deadline", "spinning_node",
    "linearizability", "history_search", "exactly_once", "client_order", "convergence",
    "type_switch", "serving", "rest", "space_at_rest", "same_knowledge", "repair_in_place",
    "memory", "little_room", "timely_expiry", "whole_scan",
    "connection_order"});
// clang-format on

/// One of those names. Another name does not compile.
struct Property {
  consteval Property(const char* name)  // NOLINT(google-explicit-constructor)
      : index(static_cast<std::size_t>(std::ranges::find(kJudgedNames, name) -
                                       kJudgedNames.begin())) {
    SNOWFLK_ASSERT(index < kJudgedNames.size());
  }
  std::size_t index;
};

/// sim/check/outcomes.cpp says what each one means.
SNOWFLK_ENUM(Excuse, no_case, no_feature, ended_early, damaged_disk, disk_errors, little_room,
             tampered, lost_value, older_release, beyond_bounds, no_majority, members_missing,
             not_at_rest, other_faults, busy_node, too_few_members, no_answer, waived,
             search_limit);

class Judged {
 public:
  void note(Property property) { outcomes_[property.index] = kJudged; }
  /// The first excuse counts. The result lets a check return in the same statement.
  std::nullopt_t excuse(Property property, Excuse why) {
    if (outcomes_[property.index] == 0) outcomes_[property.index] = static_cast<u8>(why);
    return std::nullopt;
  }
  /// Nothing: it was judged.
  [[nodiscard]] std::optional<Excuse> excuse_at(std::size_t index) const {
    return outcomes_[index] == kJudged ? std::nullopt : std::optional{Excuse{outcomes_[index]}};
  }

  /// The work of trials on copies, in the unit of work_of().
  void add_work(u64 work) { work_ += work; }
  [[nodiscard]] u64 work() const { return work_; }

 private:
  static constexpr u8 kJudged = 255;
  std::array<u8, kJudgedNames.size()> outcomes_{};
  u64 work_ = 0;
  SNOWFLK_STATE(outcomes_, work_);
};

}  // namespace snowflk::sim
