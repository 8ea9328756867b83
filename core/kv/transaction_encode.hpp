// From the commands between MULTI and EXEC to the bytes of one entry.
#pragma once

#include <expected>
#include <span>
#include <vector>

#include "core/kv/command_table.hpp"

namespace snowflk::kv {

/// A copyable value. After an error of a call it is unchanged.
class TransactionEncoder {
 public:
  /// `args`: the name and the arguments of a command. As in
  /// Redis, a bad argument is no error here: it becomes the reply of that command.
  std::expected<void, CommandError> add(std::span<const Bytes> args);
  std::expected<void, CommandError> add_unchanged(Bytes key, i64 token);

  [[nodiscard]] std::size_t bytes() const { return parts_.size(); }
  [[nodiscard]] bool writes() const { return writes_; }
  /// REQUIRES: `op` is exec, or exec_ro if no command writes.
  void finish(Op op, std::vector<std::byte>& out) const;

 private:
  std::expected<void, CommandError> add_draft(const Draft& draft);

  std::vector<std::byte> parts_;
  u32 records_ = 0;
  u32 float_sums_ = 0;
  bool writes_ = false;
};

/// Encodes SNOWFLK.EXEC or EXEC_RO. `words`: for each command the number of its words, and these.
std::expected<void, CommandError> encode_exec(Op op, std::span<const Bytes> words,
                                              std::vector<std::byte>& out);

}  // namespace snowflk::kv
