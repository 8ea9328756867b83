// Encodes the commands between MULTI and EXEC as one log entry.
#pragma once

#include <expected>
#include <span>
#include <vector>

#include "core/kv/command_table.hpp"

namespace snowflk::kv {

/// A call that fails leaves the encoder unchanged.
class TransactionEncoder {
 public:
  /// Queues the command `args` (name, then arguments). As in Redis, an invalid argument is not
  /// reported here, but as that command's reply to EXEC.
  std::expected<void, CommandError> add(std::span<const Bytes> args);
  std::expected<void, CommandError> add_watch_precondition(Bytes key, i64 token);

  [[nodiscard]] std::size_t bytes() const { return encoded_parts_.size(); }
  [[nodiscard]] bool writes() const { return has_writes_; }
  /// REQUIRES: `op` is exec, or exec_ro if no command writes.
  void finish(Op op, std::vector<std::byte>& out) const;

 private:
  std::expected<void, CommandError> add_parsed(const ParsedCommand& parsed_command);

  std::vector<std::byte> encoded_parts_;
  u32 record_count_ = 0;
  u32 incrbyfloat_count_ = 0;
  bool has_writes_ = false;
};

/// Encodes SNOWFLK.EXEC or EXEC_RO. In `words`, each command is preceded by its word count.
std::expected<void, CommandError> encode_exec(Op op, std::span<const Bytes> words,
                                              std::vector<std::byte>& out);

}  // namespace snowflk::kv
