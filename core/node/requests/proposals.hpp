// The commands in the log whose clients wait for an answer, in the order of the log.
//
// An appended entry may still be committed until another one is committed at its index. So a node
// that loses its leadership does not answer yet. A client waits until an entry is applied at that
// index, or until its deadline, when the outcome is unknown.
#pragma once

#include "core/base/ring.hpp"
#include "core/base/state.hpp"
#include "core/node/outbox/origin.hpp"

namespace snowflk::node {

struct Proposal {
  LogIndex index;
  Term term;
  Origin origin;
  Instant deadline;  // then the client is told that the outcome is unknown
  SNOWFLK_STATE(index, term, origin, deadline);
};

class Proposals {
 public:
  void add(const Proposal& proposal) {
    // Its index may be one that waits here already: this node may have led before, and the log may
    // have been truncated since then.
    waiting_.push_back(proposal);
  }

  /// An entry of `term` was applied at `index`. Calls answer(proposal, executed) for each proposal
  /// that waits there; `executed` says whether that entry is the one that was proposed.
  template <class Answer>
  void applied(LogIndex index, Term term, Answer answer) {
    while (!waiting_.empty() && waiting_.front().index < index) drop_front(answer);
    for (std::size_t at = 0; at < waiting_.size(); ++at) {
      Proposal& proposal = waiting_[at];
      if (proposal.index != index || proposal.origin.kind == Origin::Kind::nobody) continue;
      answer(proposal, proposal.term == term);
      proposal.origin = Origin{};
      if (proposal.term == term) break;
    }
    drop_unwanted();
  }

  /// Calls unknown(proposal) for each whose deadline has passed.
  template <class Unknown>
  void expire(Instant now, Unknown unknown) {
    while (!waiting_.empty() && (waiting_.front().origin.kind == Origin::Kind::nobody ||
                                 waiting_.front().deadline <= now)) {
      if (waiting_.front().origin.kind != Origin::Kind::nobody) unknown(waiting_.front());
      waiting_.pop_front();
    }
  }

  void forget(ClientId client) {
    for (std::size_t at = 0; at < waiting_.size(); ++at) {
      if (waiting_[at].origin.is_client(client)) waiting_[at].origin = Origin{};
    }
    drop_unwanted();
  }

  [[nodiscard]] Instant deadline() const {
    return waiting_.empty() ? kNever : waiting_.front().deadline;
  }
  [[nodiscard]] std::size_t size() const { return waiting_.size(); }

 private:
  void drop_unwanted() {
    while (!waiting_.empty() && waiting_.front().origin.kind == Origin::Kind::nobody) {
      waiting_.pop_front();
    }
  }
  template <class Answer>
  void drop_front(Answer answer) {
    if (waiting_.front().origin.kind != Origin::Kind::nobody) answer(waiting_.front(), false);
    waiting_.pop_front();
  }

  Ring<Proposal> waiting_;
  SNOWFLK_STATE(waiting_);
};

}  // namespace snowflk::node
