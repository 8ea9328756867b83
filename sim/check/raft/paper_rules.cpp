#include "sim/check/raft/paper_rules.hpp"

#include <algorithm>
#include <array>

namespace snowflk::sim {
namespace {

struct PaperRule {
  std::string_view property;
  std::string_view rule = {};
};

constexpr auto kPaperRules = std::to_array<PaperRule>({
    {"election_safety", "Election Safety (Figure 3, section 5.2): a term has at most one leader"},
    {"elected_by_majority",
     "Figure 2, Candidates (section 5.2): a candidate needs a majority of votes of its own term"},
    {"vote_once",
     "Figure 2, votedFor (section 5.2): a node votes once in a term, and stores the vote before it "
     "answers"},
    {"election_restriction",
     "Figure 2, RequestVote, step 2 (section 5.4.1): a voter refuses a log that is behind its own, "
     "by the last term and then by the length"},
    {"terms_rise", "Figure 2, currentTerm (section 5.1): terms never fall"},
    {"stable_leader",
     "Figure 2, Followers and Leaders (section 5.2): a leader sends heartbeats, and each one "
     "resets "
     "the election timer"},
    {"convergence",
     "Figure 2, Rules for Servers (sections 5.2, 5.3): elections repeat after random timeouts, and "
     "a leader sends entries until each follower has them"},
    {"leader_append_only",
     "Leader Append-Only (Figure 3, section 5.3): a leader never changes its own entries"},
    {"log_matching",
     "Log Matching (Figure 3, section 5.3): a follower takes entries only if it has the one before "
     "them"},
    {"only_conflicts_removed",
     "Figure 2, AppendEntries, step 3 (section 5.3): a follower removes entries only from a "
     "conflict on, also if a message is late"},
    {"committed_is_stored",
     "Figure 2, Leaders (section 5.3): a majority stores an entry before it is committed; "
     "matchIndex starts at 0 in each term, and counts only replies of that term"},
    {"commit_restriction",
     "Figure 8 (section 5.4.2): a leader counts replicas only for entries of its own term"},
    {"leader_completeness",
     "Leader Completeness (Figure 3, section 5.4): a leader has all committed entries, so logs "
     "must survive crashes"},
    {"state_machine_safety",
     "State Machine Safety (Figure 3, section 5.4.3): a committed entry never changes, and a "
     "follower commits only entries that match the leader's"},
    {"linearizability", "section 8: each command takes effect once, before its answer"},
    {"acknowledged_survives", "section 5.3: a committed entry is durable"},
    {"agreement"},
    {"client_order"},
    {"interface"},
    {"no_exception"},
    {"spinning_node"},
    {"message_storm"},
});

}  // namespace

std::string_view paper_rule_of(std::string_view property) {
  const auto row = std::ranges::find(kPaperRules, property, &PaperRule::property);
  return row == kPaperRules.end() ? "" : row->rule;
}

bool can_be_waived(std::string_view property) {
  return std::ranges::count(kPaperRules, property, &PaperRule::property) != 0;
}

std::string waivable_properties() {
  std::string names;
  for (const PaperRule& row : kPaperRules) names.append(names.empty() ? "" : ", ") += row.property;
  return names;
}

}  // namespace snowflk::sim
