// Checks linearizability with the committed log as its witness, in time linear in the history.
//
// The log gives the order in which writes took effect. Each answered write must match one entry
// that was applied between its invocation and its return, with the reply that the reference model
// gives there. Each entry must match one operation. Each read must match the state after some
// entry: one not older than any state that was visible before the read was invoked, and not newer
// than what was applied when it returned.
#pragma once

#include <functional>

#include "core/kv/service.hpp"
#include "sim/base/history.hpp"
#include "sim/check/clients/committed_log.hpp"
#include "sim/check/clients/log_replay.hpp"

namespace snowflk::sim {

/// Returns true if the check should ignore a violation, and look for others.
using Waiver = std::function<bool(const Violation&)>;

/// Nothing: the log explains the history. Otherwise `acknowledged_survives` if an answered write is
/// in no entry, else `linearizability`. `starting_entries`: see LogReplay.
Finding judge_by_log(const History& history, const CommittedLog& log, u64 starting_entries = 0,
                     const Waiver& waive = {});
/// The same for a program that replicates a user's type: the type itself is the model. Also
/// `rebuilt_state`: a state that was rebuilt from its encoding gives other replies.
Finding judge_by_type(const History& history, const CommittedLog& log, const kv::Service& service);

}  // namespace snowflk::sim
