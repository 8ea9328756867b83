// A voter that grants a lease promises not to vote for a while (core/raft/lease.cpp). To honour
// this across a crash, the node persists the lease duration and withholds its vote for that long
// whenever Raft starts.
#include <algorithm>

#include "core/node/membership/membership.hpp"

namespace snowflk::node {

void Membership::raise_lease_duration(const Context& context, Duration requested) {
  const Duration promise = std::min(requested, context.options.election_timeout_min);
  directories_.set_lease_duration(std::max(directories_.promise(), promise));
}

void Membership::allow_leases(const Context& context, raft::Raft& raft) {
  const Options& options = context.options;
  if (options.leases) raft.use_leases();
  if (directories_.promise() == Duration{}) return;
  // A previous run with longer timeouts may have stored a longer lease duration. Lower it once the
  // lease has expired.
  if (directories_.promise() > options.election_timeout_min && !raft.is_promised(context.now)) {
    directories_.set_lease_duration(options.election_timeout_min);
  }
  raft.allow_promises(
      std::min(directories_.durable_lease_duration(), options.election_timeout_min));
}

}  // namespace snowflk::node
