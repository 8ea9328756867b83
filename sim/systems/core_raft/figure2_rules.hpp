// Rules of Figure 2, and of the text beside it. Breaking one leads to a violation of Figure 3, or
// to a cluster that stands still, but only much later: few runs last long enough to show two
// leaders, a lost entry, or a log that is repaired one entry per message.
#pragma once

#include "sim/base/flat_map.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// §5.4.1: "the voter denies its vote if its own log is more up-to-date than that of the
/// candidate." The candidate's claim is read from its frames.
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
  Finding granted(const StepView& view, const Candidacy& candidacy) const;

  FlatMap<Candidacy, LogEnd> candidacies_;
};

/// §5.4.2: "Only log entries from the leader's current term are committed by counting replicas",
/// and only once a majority has them.
class CommitRestriction {
 public:
  Finding observe(const StepView& view);

 private:
  FlatMap<NodeId, Term> leading_;
};

/// §5.3: "the leader can decrement nextIndex to bypass all of the conflicting entries in that term;
/// one AppendEntries RPC will be required for each term with conflicting entries, rather than one
/// RPC per entry." A follower that rejects a probe also says up to which entry the logs can agree.
/// The leader must not probe above that entry next.
class WholeTermsSkipped {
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
  [[nodiscard]] Finding check(const StepView& view) const;

  FlatMap<Link, Probe> probes_;  // the last one sent
};

}  // namespace snowflk::sim
