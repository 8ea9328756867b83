// Direct checks of individual rules from Figure 2 and §5 of the Raft paper. Breaking one leads to a
// safety violation or a stall only much later, and few runs last that long. These checkers fail at
// the step that breaks the rule. They do not cover all of Figure 2; Refinement checks the rest.
#pragma once

#include "sim/base/flat_map.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// §5.4.1: "the voter denies its vote if its own log is more up-to-date than that of the
/// candidate." The candidate's last log entry is taken from its vote requests.
class ElectionRestriction {
 public:
  Finding observe(const StepView& view);

 private:
  struct Candidacy {
    Term term;
    NodeId candidate;
    friend auto operator<=>(const Candidacy&, const Candidacy&) = default;
  };
  struct LogEnd {
    Term last_term;  // compared first
    LogIndex last_index;
    friend auto operator<=>(const LogEnd&, const LogEnd&) = default;
  };
  Finding check_granted_vote(const StepView& view, const Candidacy& candidacy) const;

  FlatMap<Candidacy, LogEnd> log_end_by_candidacy_;
};

/// §5.4.2: "Only log entries from the leader's current term are committed by counting replicas",
/// and only once a majority has them.
class CommitRestriction {
 public:
  Finding observe(const StepView& view);

 private:
  FlatMap<NodeId, Term> leader_terms_;
};

/// §5.3: "the leader can decrement nextIndex to bypass all of the conflicting entries in that term;
/// one AppendEntries RPC will be required for each term with conflicting entries, rather than one
/// RPC per entry." A rejection carries the highest index at which the logs can match. The leader's
/// next probe must not be above that index.
class FastLogBacktracking {
 public:
  Finding observe(const StepView& view);

 private:
  struct Link {
    NodeId leader;
    NodeId follower;
    friend auto operator<=>(const Link&, const Link&) = default;
  };
  struct Probe {
    Term term;
    LogIndex prev;
  };
  Finding check_next_probe(const StepView& view);

  FlatMap<Link, Probe> probes_;  // last probe sent on each link
};

}  // namespace snowflk::sim
