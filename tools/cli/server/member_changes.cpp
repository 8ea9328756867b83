#include "tools/cli/server/member_changes.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "real/os/clock.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/status_line.hpp"
#include "tools/cli/server/cluster_status.hpp"
#include "tools/cli/server/node_connection.hpp"

namespace snowflk::host::cli {

using real::PlanStep;
using StepKind = PlanStep::Kind;

Exit execute_plan(real::AdminClient& client, Duration timeout, const real::Planner& plan) {
  Output out;
  StatusLine status;
  const auto done = real::execute_plan(client, timeout, plan, [&](const PlanStep& step) {
    if (step.kind != StepKind::send) return status.show([&] { return real::printable(step.text); });
    status.clear();
    if (!step.text.empty()) out.line(step.text);
    out.flush();
  });
  status.clear();
  if (!done) return report_failure(done.error());
  out.line(*done);
  return out.finish(Exit::pass);
}

Exit await_member(real::AdminClient& client, Duration timeout, NodeId id, const std::string& done) {
  u64 target_commit_index = 0;
  Instant caught_up_at = kNever;
  const auto plan = [&](const ClusterView& view, const real::StatusReport& leader,
                        u64) -> PlanStep {
    if (target_commit_index == 0) target_commit_index = leader.number("commit");
    if (auto wait = real::wait_for_member(id, target_commit_index, view, leader)) {
      return *std::move(wait);
    }
    const std::vector<std::string> problems = cluster_problems(view);
    if (problems.empty()) return {StepKind::done, done};
    // Give the other members a moment to learn of the leader. Report problems that outlast this.
    const Instant now = real::monotonic_now();
    caught_up_at = std::min(caught_up_at, now);
    if (now - caught_up_at < std::min(timeout / 2, real::kRejectionGracePeriod)) {
      return {StepKind::wait, problems.front(), {}, view.of(id).number("applied")};
    }
    return {StepKind::done, done + "\nthe cluster is not healthy: " + problems.front()};
  };
  return execute_plan(client, timeout, plan);
}

}  // namespace snowflk::host::cli
