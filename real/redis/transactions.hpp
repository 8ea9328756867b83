// Refuses transactions, which are not supported yet, as a whole. If only MULTI were refused, the
// commands behind it would take effect one by one.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "core/base/types.hpp"
#include "real/redis/session.hpp"

namespace snowflk::real {

/// The error for a command of a transaction, or an empty text for OK. Nothing: the command is not
/// part of one, and is carried out. REQUIRES: args is not empty.
std::optional<std::string_view> refuse_transaction(Session& session, std::span<const Bytes> args);

/// Whether `command` is MULTI, EXEC or DISCARD.
bool is_of_transaction(Bytes command);

}  // namespace snowflk::real
