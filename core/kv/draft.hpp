// A command whose words are read, and that is not yet encoded.
#pragma once

#include <array>
#include <expected>
#include <span>
#include <vector>

#include "core/base/types.hpp"
#include "core/kv/command_table.hpp"
#include "core/kv/op.hpp"

namespace snowflk::kv {

/// Borrows the client's words.
struct Draft {
  Op op{};
  u16 flags = 0;
  std::span<const Bytes> keys{};    // if the op brings values: a key, its value, a key ...
  const Bytes* equal_to = nullptr;  // what IFEQ compares with
  std::array<i64, kOperandsMax> operands{};
  std::string_view name{};       // by which the client has called it
  std::array<Bytes, 2> apart{};  // `keys` may borrow these, if the client's are not side by side
};

/// Reads the words of most commands: keys, each with its value if the op brings values, then one
/// word for each operand. REQUIRES: at least as many words as operands.
std::expected<void, CommandError> read_words(std::span<const Bytes> words, Draft& draft);

/// Reads the words behind the name of a command that has an op.
std::expected<void, CommandError> read_call(const CommandSpec& spec, std::span<const Bytes> words,
                                            Draft& draft);
/// Appends the command to `out`. It fails only for its size.
std::expected<Op, CommandError> encode_draft(const Draft& draft, std::vector<std::byte>& out);

/// Writes the header of a command with so many records to the start of `command`.
void store_header(const Draft& draft, u32 records, MutableBytes command);

}  // namespace snowflk::kv
