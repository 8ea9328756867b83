#include "tools/cli/server/member_changes.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "real/os/clock.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/status_line.hpp"
#include "tools/cli/server/ask_node.hpp"
#include "tools/cli/server/cluster_status.hpp"

namespace snowflk::host::cli {

using real::NextStep;
using StepKind = NextStep::Kind;

Exit print_plan(real::ClusterContact& contact, Duration timeout, const real::Planner& plan) {
  Output out;
  StatusLine status;
  const auto done = real::follow_plan(contact, timeout, plan, [&](const NextStep& step) {
    if (step.kind != StepKind::send) return status.show([&] { return real::printable(step.text); });
    status.clear();
    if (!step.text.empty()) out.line(step.text);
    out.flush();
  });
  status.clear();
  if (!done) return refuse_for(done.error());
  out.line(*done);
  return out.finish(Exit::pass);
}

Exit await_member(real::ClusterContact& contact, Duration timeout, NodeId id,
                  const std::string& done) {
  u64 committed = 0;
  Instant caught_up = kNever;
  const auto plan = [&](const ClusterView& view, const real::Report& leader, u64) -> NextStep {
    if (committed == 0) committed = leader.number("commit");
    if (auto wait = real::wait_for_member(id, committed, view, leader)) return *std::move(wait);
    const std::vector<std::string> problems = problems_of(view);
    if (problems.empty()) return {StepKind::done, done};
    // Give the other members a moment to learn of the leader. Report problems that outlast this.
    const Instant now = real::monotonic_now();
    caught_up = std::min(caught_up, now);
    if (now - caught_up < std::min(timeout / 2, real::kDoubtPatience)) {
      return {StepKind::wait, problems.front(), {}, view.of(id).number("applied")};
    }
    return {StepKind::done, done + "\nthe cluster is not healthy: " + problems.front()};
  };
  return print_plan(contact, timeout, plan);
}

}  // namespace snowflk::host::cli
