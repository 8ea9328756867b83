// MULTI, EXEC and WATCH. A connection buffers the transaction and submits it as one command.
#pragma once

#include <string>

#include "real/redis/connection_commands.hpp"

namespace snowflk::real {

void execute_multi(Call& call);
void execute_exec(Call& call);
void execute_discard(Call& call);
void execute_watch(Call& call);
void execute_unwatch(Call& call);

/// Handles the core's reply to WATCH. Returns false for an error, after which the next EXEC fails.
bool on_watch_reply(Session& session, Bytes reply);
/// Ends the transaction, and returns the reply to an EXEC that is refused with `error`.
std::string abort_transaction(Session& session, std::string_view error);

}  // namespace snowflk::real
