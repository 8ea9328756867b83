// Checks linearizability in linear time by taking the order of writes from the committed log.
//
// Each acknowledged write must match one entry that was applied between its invocation and its
// return, and must have received the reply that the reference model gives for that entry. Each
// entry must match one operation. Each read must match the state after some entry that is no older
// than any state observed before the read was invoked, and no newer than the last entry applied
// when it returned.
//
// Does not verify that the nodes agree on the log; StateMachineSafety does.
#pragma once

#include <functional>

#include "core/kv/service.hpp"
#include "sim/base/history.hpp"
#include "sim/checkers/clients/committed_log.hpp"
#include "sim/checkers/clients/log_replay.hpp"

namespace snowflk::sim {

/// Returns true if the check should ignore a violation, and look for others.
using Waiver = std::function<bool(const Violation&)>;

/// Returns nullopt if the history is consistent with the log. Reports `acknowledged_survives` if an
/// acknowledged write is missing from the log or no client requested an entry, `client_order` if
/// pipelined writes were reordered, and otherwise `linearizability`. See LogReplay for
/// `preloaded_entry_count`.
Finding check_against_log(const History& history, const CommittedLog& log,
                          u64 preloaded_entry_count = 0, const Waiver& waive = {});
/// Like `check_against_log`, but for a user-defined state machine, which serves as its own
/// reference model. Also reports `rebuilt_state` if serializing and reloading the state changes any
/// reply.
Finding check_against_user_type(const History& history, const CommittedLog& log,
                                const kv::Service& service);

}  // namespace snowflk::sim
