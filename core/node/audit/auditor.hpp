// Sends the frames with which members compare their states (comparison.hpp), and stores what a
// restart must not forget of the result.
#pragma once

#include "core/node/audit/comparison.hpp"
#include "core/node/membership/membership.hpp"

namespace snowflk::node {

/// A copyable value.
class Auditor {
 public:
  explicit Auditor(const Options& options) : comparison_(options) {}
  /// Continues from the doubt that is stored.
  void start(const Membership& membership) { comparison_.resume(membership.directories().doubt()); }
  [[nodiscard]] const Comparison& comparison() const { return comparison_; }

  /// Asks, answers and concludes what is due.
  void go_on(const Context& context, Membership& membership);
  /// A member has started, so the next round comes soon.
  void hurry(Instant now) { comparison_.hurry(now); }
  /// To be called after each entry that is applied.
  void on_applied(const Context& context) {
    comparison_.on_applied(context.replica, context.store, context.out());
  }
  void on_question(const Context& context, NodeId from, const wire::Compare& question);
  void on_reply(Instant now, NodeId from, const wire::CompareReply& reply) {
    comparison_.on_reply(now, from, reply);
  }
  /// If the table outvotes this node, MemberDirectories::differs() is true afterwards.
  void on_table(const Context& context, Membership& membership, NodeId from,
                const wire::Compared& table);
  ReadResult on_read(const Context& context, const ReadDone& input) {
    return ReadResult::taken_if(
        comparison_.on_read(input.id, input.bytes, context.store, context.out()));
  }
  [[nodiscard]] Instant deadline() const { return comparison_.deadline(); }

  void check_invariants(const Context& context) const {
    SNOWFLK_ASSERT(comparison_.confirmed() <= context.replica.applied());
  }

 private:
  void follow_members(const Membership& membership);
  void end_dispute(const Context& context, Membership& membership);

  Comparison comparison_;
  SNOWFLK_STATE(comparison_);
};

}  // namespace snowflk::node
