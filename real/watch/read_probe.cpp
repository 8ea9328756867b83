#include "real/watch/read_probe.hpp"

#include <algorithm>

namespace snowflk::real {
namespace {

constexpr Duration kProbeTimeoutMin = milliseconds(500);  // A probe takes a few polls.

/// The leader's commit index, if it has reported that after `since`.
std::optional<LogIndex> leader_commit(const raft::Raft& raft, const Links& links, Instant since) {
  if (raft.role() == raft::Role::leader) return raft.commit_index();
  const Link* const link = links.link_to(raft.leader());
  if (link == nullptr || link->reported_at == kNever || link->reported_at <= since) {
    return std::nullopt;
  }
  if (link->report.text("role") != "leader") return std::nullopt;
  return LogIndex{link->report.number("commit")};
}

}  // namespace

void ReadProbe::poll(const node::Node& node, Links& links, Instant now) {
  const raft::Raft* const raft = node.raft();
  if (raft == nullptr) {
    *this = {};
    return;
  }
  started_at_ = std::min(started_at_, now);
  if (!read_index_) read_index_ = leader_commit(*raft, links, started_at_);
  const bool is_within_timeout =
      now - started_at_ < std::max(node.options().request_timeout, kProbeTimeoutMin);
  // A leader's commit index is current only once it includes an entry of its term.
  const bool is_complete =
      read_index_ && node.applied_index() >= *read_index_ &&
      raft->log().contains(node.applied_index(), raft->hard_state().current_term);
  is_passing_ = is_within_timeout && (is_passing_ || is_complete);
  if (is_complete) {
    started_at_ = now;
    read_index_.reset();
  }
  if (!read_index_) links.request_report(raft->leader());
}

}  // namespace snowflk::real
