// Subscriptions to Sentinel's notifications. Clients cannot publish.
#pragma once

#include "real/redis/connection_commands.hpp"

namespace snowflk::real {

/// SUBSCRIBE or PSUBSCRIBE.
void execute_subscribe(Call& call);
/// UNSUBSCRIBE or PUNSUBSCRIBE.
void execute_unsubscribe(Call& call);

/// The error for a command that a subscriber may not call in RESP2.
std::optional<std::string> subscriber_mode_error(const Session& session,
                                                 const kv::CommandSpec& spec);

/// Appends a message for each matching subscription of `session`.
void append_messages(const Session& session, const Notification& notification,
                     std::vector<std::byte>& out);

}  // namespace snowflk::real
