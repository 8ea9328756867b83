// Checks the rules for a user-defined state machine: its check() must pass after every committed
// entry, and a command that throws must change nothing.
#pragma once

#include "core/kv/service.hpp"
#include "sim/check/clients/sessionless_run.hpp"

namespace snowflk::sim {

/// Runs on a replay of the log rather than on the replicas, which apply several entries per step.
/// REQUIRES: the service runs a user-defined state machine.
Finding check_user_invariant(const SessionlessRun& sessionless_run, const kv::Service& service);
/// Compares the serialized states before and after each command that has an error as its reply.
Finding check_errors_change_nothing(const SessionlessRun& sessionless_run,
                                    const kv::Service& service);

}  // namespace snowflk::sim
