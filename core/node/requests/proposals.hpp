// Tracks proposed entries whose clients are waiting for a reply.
//
// An entry may still commit after its leader steps down, until a different entry commits at its
// index. Losing leadership therefore fails no proposal. A client waits until an entry is applied at
// that index, or until its request times out with an unknown outcome.
#pragma once

#include "core/base/ring.hpp"
#include "core/base/state.hpp"
#include "core/node/outbox/origin.hpp"

namespace snowflk::node {

struct Proposal {
  LogIndex index;
  Term term;
  Origin origin;
  Instant deadline;  // after this, the client is told that the outcome is unknown
  SNOWFLK_STATE(index, term, origin, deadline);
};

class Proposals {
 public:
  void add(const Proposal& proposal) {
    // The index may already be in the queue, if this node led before and its log was truncated
    // since.
    pending_proposals_.push_back(proposal);
  }

  /// An entry of `term` was applied at `index`. Calls answer(proposal, executed) for each proposal
  /// whose outcome that decides; `executed` says whether that entry is the one that was proposed.
  /// Terms never decrease along a log, so no proposal of an earlier term can commit any more.
  template <class Answer>
  void applied(LogIndex index, Term term, Answer answer) {
    while (!pending_proposals_.empty() &&
           (pending_proposals_.front().index < index || pending_proposals_.front().term < term)) {
      fail_and_pop_front(answer);
    }
    for (std::size_t at = 0; at < pending_proposals_.size(); ++at) {
      Proposal& proposal = pending_proposals_[at];
      if (proposal.index != index || proposal.origin.kind == Origin::Kind::nobody) continue;
      answer(proposal, proposal.term == term);
      proposal.origin = Origin{};
      if (proposal.term == term) break;
    }
    drop_leading_orphaned_proposals();
  }

  /// Removes timed-out proposals, calling `on_timeout(proposal)` for each.
  template <class OnTimeout>
  void expire(Instant now, OnTimeout on_timeout) {
    while (!pending_proposals_.empty() &&
           (pending_proposals_.front().origin.kind == Origin::Kind::nobody ||
            pending_proposals_.front().deadline <= now)) {
      if (pending_proposals_.front().origin.kind != Origin::Kind::nobody) {
        on_timeout(pending_proposals_.front());
      }
      pending_proposals_.pop_front();
    }
  }

  void forget(ClientId client) {
    for (std::size_t at = 0; at < pending_proposals_.size(); ++at) {
      if (pending_proposals_[at].origin.is_client(client)) pending_proposals_[at].origin = Origin{};
    }
    drop_leading_orphaned_proposals();
  }

  [[nodiscard]] Instant deadline() const {
    return pending_proposals_.empty() ? kNever : pending_proposals_.front().deadline;
  }
  [[nodiscard]] std::size_t size() const { return pending_proposals_.size(); }

 private:
  void drop_leading_orphaned_proposals() {
    while (!pending_proposals_.empty() &&
           pending_proposals_.front().origin.kind == Origin::Kind::nobody) {
      pending_proposals_.pop_front();
    }
  }
  template <class Answer>
  void fail_and_pop_front(Answer answer) {
    if (pending_proposals_.front().origin.kind != Origin::Kind::nobody) {
      answer(pending_proposals_.front(), false);
    }
    pending_proposals_.pop_front();
  }

  Ring<Proposal> pending_proposals_;
  SNOWFLK_STATE(pending_proposals_);
};

}  // namespace snowflk::node
