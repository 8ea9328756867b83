// The rules of a user's type hold: its check() accepts the state after each committed entry.
#pragma once

#include "core/kv/service.hpp"
#include "sim/check/clients/plain_run.hpp"

namespace snowflk::sim {

/// Replays the log, because a replica applies several entries in one step. REQUIRES: the service is
/// that of a user's type.
Finding typed_rules(const PlainRun& plain, const kv::Service& service);

}  // namespace snowflk::sim
