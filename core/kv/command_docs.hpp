// Implements the Redis introspection command COMMAND from the command table.
#pragma once

#include <span>
#include <vector>

#include "core/base/types.hpp"
#include "core/kv/command_table.hpp"
#include "core/wire/resp_reply.hpp"

namespace snowflk::kv {

/// Appends the answer to COMMAND or to its subcommands COUNT, DOCS, GETKEYS, HELP, INFO and LIST,
/// as RESP. Any other subcommand gets the error that Redis gives. `args`: the whole request.
void write_command_introspection(const CommandTable& table, std::span<const Bytes> args,
                                 wire::Protocol protocol, std::vector<std::byte>& out);

}  // namespace snowflk::kv
