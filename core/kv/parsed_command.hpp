// A command that has been parsed but not yet encoded.
#pragma once

#include <array>
#include <expected>
#include <span>
#include <vector>

#include "core/base/types.hpp"
#include "core/kv/command_table.hpp"
#include "core/kv/op.hpp"

namespace snowflk::kv {

/// A parsed client request. Its spans point into the request's arguments.
struct ParsedCommand {
  Op op{};
  u16 flags = 0;
  std::span<const Bytes> keys{};          // alternating keys and values if the op carries values
  const Bytes* expected_value = nullptr;  // what IFEQ compares with
  std::array<i64, kOperandsMax> operands{};
  std::string_view name{};  // the command name that the client used
  /// Backing storage for `keys` if the arguments are not adjacent.
  std::array<Bytes, 2> key_storage{};
};

/// The default argument parser: keys (each with its value if the op carries values), then one
/// integer per operand. REQUIRES: there are at least as many arguments as operands.
std::expected<void, CommandError> parse_default_args(std::span<const Bytes> words,
                                                     ParsedCommand& parsed_command);

/// Parses the arguments after the command name. REQUIRES: `spec` has an op.
std::expected<void, CommandError> parse_command_args(const CommandSpec& spec,
                                                     std::span<const Bytes> words,
                                                     ParsedCommand& parsed_command);
/// Appends the encoded command to `out`. Fails only if a size limit is exceeded.
std::expected<Op, CommandError> encode_parsed(const ParsedCommand& parsed_command,
                                              std::vector<std::byte>& out);

/// Writes the header to the start of `command`. `records` is the record count.
void store_header(const ParsedCommand& parsed_command, u32 records, MutableBytes command);

}  // namespace snowflk::kv
