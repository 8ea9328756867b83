// MULTI, EXEC and WATCH. A connection gathers the transaction, and the core gets it as one command.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "real/redis/connection_commands.hpp"

namespace snowflk::real {

void carry_out_multi(Call& call);
void carry_out_exec(Call& call);
void carry_out_discard(Call& call);
void carry_out_watch(Call& call);
void carry_out_unwatch(Call& call);

/// Whether the command belongs into the connection's transaction, and is not carried out now.
bool is_queued(const Session& session, const kv::CommandSpec& spec);
/// Returns the error, if there is one. REQUIRES: is_queued().
std::optional<std::string> queue(Session& session, std::span<const Bytes> args);
/// Takes the core's reply to a WATCH. False: it is an error, and the next EXEC will fail.
bool take_watch_reply(Session& session, Bytes reply);
/// Ends the transaction, and returns the reply to an EXEC that is refused with `error`.
std::string abort_transaction(Session& session, std::string_view error);

}  // namespace snowflk::real
