// The keys of subjects in a scenario.
#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::scenario {

std::string_view name_of(Subject subject) {
  switch (subject) {
    case Subject::role: return "role";
    case Subject::role_not: return "role_not";
    case Subject::term: return "term";
    case Subject::term_min: return "term_min";
    case Subject::vote: return "vote";
    case Subject::follows: return "follows";
    case Subject::members: return "members";
    case Subject::voters: return "voters";
    case Subject::joint: return "joint";
    case Subject::leases: return "leases";
    case Subject::log: return "log";
    case Subject::first_index: return "first_index";
    case Subject::last_index: return "last_index";
    case Subject::commit: return "commit";
    case Subject::commit_min: return "commit_min";
    case Subject::commit_max: return "commit_max";
    case Subject::applied: return "applied";
    case Subject::value: return "value";
    case Subject::value_at: return "value_at";
    case Subject::state: return "state";
    case Subject::state_at: return "state_at";
    case Subject::reply: return "reply";
    case Subject::outcome: return "outcome";
    case Subject::leader: return "leader";
    case Subject::leaders: return "leaders";
    case Subject::logs_equal: return "logs_equal";
    case Subject::term_max: return "term_max";
    case Subject::leaders_per_term_max: return "leaders_per_term_max";
    case Subject::elections_max: return "elections_max";
    case Subject::leaderships_max: return "leaderships_max";
    case Subject::events_min: return "events_min";
    case Subject::events_max: return "events_max";
    case Subject::events_min_at: return "events_min_at";
    case Subject::events_max_at: return "events_max_at";
  }
  return "?";
}

}  // namespace snowflk::sim::scenario
