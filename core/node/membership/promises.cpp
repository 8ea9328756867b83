// A promise not to vote (core/raft/lease.cpp) outlasts a restart: the node stores how long its
// promises are, and keeps one of that length whenever it starts Raft.
#include <algorithm>

#include "core/node/membership/membership.hpp"

namespace snowflk::node {

/// Earlier versions could not read the file, so the log must have left them behind.
void Membership::want_promise(const Context& context, Duration asked) {
  if (versions_.needed() < raft::kWholeRaftSince) return;
  const Duration promise = std::min(asked, context.options.election_timeout_min);
  directories_.set_promise(std::max(directories_.promise(), promise));
}

void Membership::allow_leases(const Context& context, raft::Raft& raft) {
  const Options& options = context.options;
  if (options.leases && uses(raft, raft::kWholeRaftSince)) raft.use_leases();
  if (directories_.promise() == Duration{}) return;
  // An earlier start had longer timeouts.
  if (directories_.promise() > options.election_timeout_min && !raft.is_promised(context.now)) {
    directories_.set_promise(options.election_timeout_min);
  }
  raft.allow_promises(std::min(directories_.stored_promise(), options.election_timeout_min));
}

}  // namespace snowflk::node
