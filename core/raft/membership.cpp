// Membership changes (thesis §4), one at a time.
//
// Changing the voters takes two entries: the joint configuration and, once that commits, the new
// one (§6 of the paper). Other changes do not affect quorums and take a single entry.
#include <algorithm>
#include <utility>

#include "core/raft/raft.hpp"

namespace snowflk::raft {

std::optional<ChangeRefusal> Raft::change(Instant now, const Configuration& next, Output& out) {
  SNOWFLK_ASSERT(!next.is_joint());
  if (const auto refusal = refusal_of(now, next)) return refusal;
  const std::size_t changed_voters = configuration().voters_changed_by(next);
  const bool skips_joint = changed_voters == 0 || (changed_voters == 1 && !options_.joint_changes);
  auto first = skips_joint ? std::optional{next} : configuration().joint_with(next);
  if (!first) return ChangeRefusal{.reason = ChangeRefusal::Reason::too_many};
  append_configuration(now, *std::move(first), out);
  return std::nullopt;
}

std::optional<ChangeRefusal> Raft::refusal_of(Instant now, const Configuration& next) const {
  using Reason = ChangeRefusal::Reason;
  if (role_ != Role::leader || !transferee_.nobody()) return ChangeRefusal{Reason::not_ready};
  // Another server may hold an uncommitted change from an earlier leader. It can no longer win an
  // election once an entry of this term is committed (see the 2015 erratum to the thesis).
  if (!committed_in_current_term()) return ChangeRefusal{Reason::not_ready};
  if (is_changing()) return ChangeRefusal{Reason::under_way};
  for (const Member& member : next.members()) {
    if (!member.is_voter || configuration().votes(member.id)) continue;
    // Thesis §4.2.1: a new server joins "as a non-voting member", and votes once it has caught up.
    // Here, caught up means that all committed entries have at least been sent to it.
    const bool has_caught_up = answers(now, member.id) &&
                               progress(member.id).state == ProgressState::replicate &&
                               progress(member.id).next_index > commit_index_;
    if (!has_caught_up) return ChangeRefusal{Reason::behind, member.id};
  }
  if (!next.holds_for_majority([&](NodeId voter) { return answers(now, voter); })) {
    return ChangeRefusal{Reason::no_majority};
  }
  return std::nullopt;
}

bool Raft::answers(Instant now, NodeId node) const {
  if (node == options_.self) return true;
  return configuration().has(node) && progress(node).match_index != LogIndex{} &&
         now - progress(node).last_contact < options_.election_timeout_min;
}

// Thesis §4.1: "The new configuration takes effect on each server as soon as it is added to that
// server's log".
void Raft::append_configuration(Instant now, Configuration next, Output& out) {
  SNOWFLK_ASSERT(out.configured == LogIndex{});
  append_as_leader(EntryKind::configuration, next.encoded_bytes(), out);
  out.configured = log_.last_index();
  Progress initial_progress;
  initial_progress.next_index = log_.last_index();
  initial_progress.last_contact = now;
  std::vector<Progress> new_progress;
  new_progress.reserve(next.ids().size());
  for (const NodeId member : next.ids()) {
    new_progress.push_back(configuration().has(member) ? progress(member) : initial_progress);
  }
  progress_ = std::move(new_progress);
  log_.configure(log_.last_index(), std::move(next));
  report_configuration(out);
  if (!configuration().stays_voter(transferee_)) end_transfer();
  replicate_to_all(out);
  // The quorum has changed, so re-evaluate the commit index and the pending reads.
  advance_commit_as_leader(out);
  answer_confirmed_reads(out);
  if (confirmed_round() < read_round_) broadcast_read_round(out);
}

/// Adopts the configurations among the `entries` that a follower has just appended. `before` is its
/// previous configuration index.
void Raft::adopt_configurations(const Entries& entries, LogIndex before, Output& out) {
  if (out.stored.count == 0) return;
  bool config_changed = configuration_index() != before;
  std::size_t configurations_seen = 0;
  for (u32 at = 0; at < entries.infos.size(); ++at) {
    if (entries.infos[at].kind != EntryKind::configuration) continue;
    SNOWFLK_ASSERT(configurations_seen < entries.configurations.size());
    configurations_seen += 1;
    if (at < out.stored.skipped) continue;
    log_.configure(out.stored.first + (at - out.stored.skipped),
                   entries.configurations[configurations_seen - 1]);
    config_changed = true;
  }
  if (config_changed) report_configuration(out);
}

void Raft::report_configuration(Output& out) const {
  const auto count = [&](auto predicate) {
    return static_cast<u32>(std::ranges::count_if(configuration().members(), predicate));
  };
  out.events.emplace_back(
      ConfigurationUsed{.index = configuration_index(),
                        .voters = count(&Member::is_voter),
                        .outgoing = count(&Member::is_outgoing),
                        .learners = count([](const Member& it) { return !it.votes(); })});
}

/// Leaves a committed joint configuration, or resigns if this leader was removed. Must be called
/// whenever the leader's commit index may have advanced. An earlier leader may have started the
/// change.
void Raft::finish_membership_change(Instant now, Output& out) {
  if (configuration_index() == LogIndex{} || configuration_index() > commit_index_) return;
  if (!committed_in_current_term()) return;
  if (configuration().is_joint()) {
    return append_configuration(now, configuration().after_joint(), out);
  }
  if (is_voter() || !transferee_.nobody()) return;
  // Thesis §4.2.2: "a leader that is removed from the configuration steps down once the Cnew entry
  // is committed". Transfer leadership first, so that the cluster need not wait for a timeout.
  const NodeId next = successor(now, [](NodeId) { return true; });
  if (next.nobody()) return step_down(now, StepDownReason::removed, out);
  transfer(now, next, out);
}

/// Thesis §4.2.2: "a server that is not part of its own latest configuration should still start new
/// elections, as it might still be needed until the Cnew entry is committed". Learners never
/// campaign.
bool Raft::is_needed_as_candidate() const {
  if (is_voter()) return true;
  if (configuration_index() <= commit_index_) return false;
  const Configured* before = log_.configured_at(configuration_index().previous());
  return (before != nullptr ? before->configuration : initial_configuration_).votes(options_.self);
}

}  // namespace snowflk::raft
