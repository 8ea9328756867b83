// Which version of a user's type each member has, and when the cluster switches to a newer one.
//
// A program behaves as the version that the log has begun. Members tell each other their newest
// version on each connection. When all have a newer one, the leader appends an entry that begins it
// (machine::TypeSwitch). A program that lacks the version stops at that entry. So safety does not
// depend on what the members have heard.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/node/outbox/context.hpp"

namespace snowflk::node {

/// A copyable value.
class TypeVersions {
 public:
  explicit TypeVersions(const Options& options) : own_(options.type->newest_version()) {}

  /// Tells `peer` the version of this node, and asks for that of the peer.
  void introduce(const Context& context, NodeId peer) const;
  void introduce_to_all(const Context& context) const;
  void on_frame(const Context& context, NodeId from, const wire::TypeVersion& said);
  /// The connection has ended. The peer may come back as another program.
  void forget(NodeId peer);

  /// The members that are not known to have `version`, as this program means it.
  [[nodiscard]] std::vector<NodeId> lacking(const Options& options,
                                            const raft::Configuration& members, u32 version) const;
  /// Whether this node leads, and all members have a version that its log does not begin yet.
  [[nodiscard]] bool is_due(const Context& context) const { return own_ != 1 && due(context) != 0; }
  /// The entry that this leader must append now, if any. It first tries the switch on a copy of its
  /// state. If that fails, it no longer offers the version, and failure() says why.
  [[nodiscard]] std::optional<machine::TypeSwitch> take_switch(const Context& context);
  /// Whether this leader has a newer version, and has yet to apply the entries of earlier terms.
  [[nodiscard]] bool may_switch_first(const Context& context) const;
  /// Whether the log of this leader begins `version`, as far as it has appended that itself.
  [[nodiscard]] bool has_proposed(const Context& context, u32 version) const {
    return proposed_in_ == context.term() && proposed_ >= version;
  }
  /// A clause; empty unless a trial has failed.
  [[nodiscard]] const std::string& failure() const { return failure_; }

 private:
  struct Heard {
    NodeId peer;
    u32 newest = 0;
    u64 mark = 0;
    SNOWFLK_STATE(peer, newest, mark);
  };

  void tell(const Context& context, NodeId peer, bool asks) const;
  [[nodiscard]] u32 due(const Context& context) const;

  u32 own_;  // the newest version that this node offers
  std::vector<Heard> heard_;
  Term proposed_in_;
  u32 proposed_ = 0;
  u32 tried_ = 0;  // A trial may take so long that the leader is deposed. So none is repeated.
  std::string failure_;
  SNOWFLK_STATE(own_, heard_, proposed_in_, proposed_, tried_, failure_);
};

}  // namespace snowflk::node
