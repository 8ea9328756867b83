// Encodes a client's request in the binary format of command.hpp.
#include <optional>

#include "core/base/assert.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/bitcask/io/layout.hpp"
#include "core/kv/command.hpp"
#include "core/kv/parsed_command.hpp"
#include "core/kv/transaction_encode.hpp"
#include "core/wire/number.hpp"

namespace snowflk::kv {
namespace {

CommandError too_large_error(std::string_view what, u64 size, u64 limit) {
  return CommandError{"ERR " + std::string(what) + " is too large (" + std::to_string(size) +
                      " bytes; the limit is " + std::to_string(limit) + ")"};
}

/// Encodes all operands but the first as the value of one record. The header holds the first.
class ExtraOperands {
 public:
  explicit ExtraOperands(const ParsedCommand& parsed_command) {
    for (u32 position = 1; position < spec_of(parsed_command.op).operands; ++position) {
      bitcask::store_le<i64>(bytes_.data() + size_, parsed_command.operands[position]);
      size_ += sizeof(i64);
    }
  }
  [[nodiscard]] Bytes bytes() const { return Bytes{bytes_}.first(size_); }

 private:
  std::array<std::byte, (kOperandsMax - 1) * sizeof(i64)> bytes_{};
  std::size_t size_ = 0;
};

/// Calls visit(key, value) for each record of the command, in order.
template <class Visit>
void for_each_record(const ParsedCommand& parsed_command, Visit&& visit) {
  const bool carries_values = spec_of(parsed_command.op).has(kCarriesValues);
  SNOWFLK_ASSERT(!carries_values || parsed_command.keys.size() % 2 == 0);
  for (std::size_t position = 0; position < parsed_command.keys.size();
       position += carries_values ? 2 : 1) {
    visit(parsed_command.keys[position],
          carries_values ? parsed_command.keys[position + 1] : Bytes{});
  }
  if (parsed_command.expected_value != nullptr) visit(Bytes{}, *parsed_command.expected_value);
  const ExtraOperands operands(parsed_command);
  if (!operands.bytes().empty()) visit(Bytes{}, operands.bytes());
}

struct EncodedSize {
  u32 records = 0;
  u64 bytes = kCommandHeaderBytes;
};

/// Returns the encoded size, or an error if a key, a value or the whole command is too large.
std::expected<EncodedSize, CommandError> checked_encoded_size(const ParsedCommand& parsed_command) {
  EncodedSize size;
  std::optional<CommandError> size_error;
  for_each_record(parsed_command, [&](Bytes key, Bytes value) {
    if (size_error) return;
    if (key.size() > machine::kKeyBytesMax) {
      size_error = too_large_error("key", key.size(), machine::kKeyBytesMax);
    } else if (value.size() > machine::kValueBytesMax) {
      size_error = too_large_error("value", value.size(), machine::kValueBytesMax);
    } else {
      size.records += 1;
      size.bytes += bitcask::record_bytes(key.size(), value.size());
    }
  });
  if (!size_error && size.bytes > machine::kCommandBytesMax) {
    size_error = too_large_error("command", size.bytes, machine::kCommandBytesMax);
  }
  if (size_error) return std::unexpected(*std::move(size_error));
  return size;
}

}  // namespace

std::expected<Op, CommandError> encode_parsed(const ParsedCommand& parsed_command,
                                              std::vector<std::byte>& out) {
  const auto size = checked_encoded_size(parsed_command);
  if (!size) return std::unexpected(size.error());
  const std::size_t start = out.size();
  out.resize(start + kCommandHeaderBytes);
  store_header(parsed_command, size->records, MutableBytes{out}.subspan(start));
  for_each_record(parsed_command,
                  [&](Bytes key, Bytes value) { bitcask::encode_record(key, value, out); });
  SNOWFLK_ASSERT(out.size() - start == size->bytes);
  return parsed_command.op;
}

void store_header(const ParsedCommand& parsed_command, u32 records, MutableBytes command) {
  SNOWFLK_ASSERT(command.size() >= kCommandHeaderBytes);
  std::byte* position = command.data();
  position[0] = std::byte{kCommandVersion};
  position[1] = static_cast<std::byte>(parsed_command.op);
  bitcask::store_le<u16>(position + 2, parsed_command.flags);
  bitcask::store_le<u32>(position + 4, records);
  bitcask::store_le<i64>(position + 8, parsed_command.operands[0]);
}

std::expected<void, CommandError> parse_default_args(std::span<const Bytes> words,
                                                     ParsedCommand& parsed_command) {
  const std::size_t operands = spec_of(parsed_command.op).operands;
  SNOWFLK_ASSERT(words.size() >= operands);
  parsed_command.keys = words.first(words.size() - operands);
  for (std::size_t position = 0; position < operands; ++position) {
    const auto number = wire::parse_integer(as_text(words[parsed_command.keys.size() + position]));
    if (!number) return std::unexpected(CommandError{std::string(kNotAnIntegerText)});
    parsed_command.operands[position] = *number;
  }
  return {};
}

std::expected<Op, CommandError> encode_command(std::span<const Bytes> args,
                                               std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(out.size() % bitcask::kRecordAlign == 0);
  const auto checked_spec = command_table().check(args);
  if (!checked_spec) return std::unexpected(checked_spec.error());
  const CommandSpec& spec = **checked_spec;
  if (find_op(spec.op) == nullptr) {
    return std::unexpected(CommandError{"ERR '" + std::string(spec.name) +
                                        "' is a connection command and cannot be replicated"});
  }
  if (is_transaction(spec.op)) {
    if (const auto result = encode_exec(spec.op, args.subspan(1), out); !result) {
      return std::unexpected(result.error());
    }
    return spec.op;
  }
  ParsedCommand parsed_command;
  if (const auto result = parse_command_args(spec, args.subspan(1), parsed_command); !result) {
    return std::unexpected(result.error());
  }
  return encode_parsed(parsed_command, out);
}

std::expected<void, CommandError> parse_command_args(const CommandSpec& spec,
                                                     std::span<const Bytes> words,
                                                     ParsedCommand& parsed_command) {
  SNOWFLK_ASSERT(!is_transaction(spec.op));
  parsed_command.op = spec.op;
  parsed_command.flags = spec.op_flags;
  parsed_command.name = spec.name;
  const ArgParser read = spec.read != nullptr ? spec.read : parse_default_args;
  if (auto result = read(words, parsed_command); !result) return result;
  if (spec_of(parsed_command.op).has(kCarriesValues) && parsed_command.keys.size() % 2 != 0) {
    return std::unexpected(wrong_arity(spec.name));  // A key has no value: MSET a 1 b.
  }
  return {};
}

std::expected<Op, CommandError> encode_del_mset(std::span<const Bytes> deleted,
                                                std::span<const Bytes> pairs,
                                                std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(out.size() % bitcask::kRecordAlign == 0);
  SNOWFLK_ASSERT(pairs.size() % 2 == 0 && deleted.size() + pairs.size() > 0);
  // Prefer the simpler ops: `del` is accepted even when the disk is full, and `mset` is faster.
  if (pairs.empty()) return encode_parsed({.op = Op::del, .keys = deleted}, out);
  if (deleted.empty()) return encode_parsed({.op = Op::mset, .keys = pairs}, out);
  std::vector<Bytes> words;
  for (const Bytes key : deleted) words.insert(words.end(), {key, Bytes{}});
  words.insert(words.end(), pairs.begin(), pairs.end());
  return encode_parsed({.op = Op::del_mset, .keys = words, .operands = {std::ssize(deleted)}}, out);
}

std::expected<Op, CommandError> encode_command(std::span<const std::string_view> args,
                                               std::vector<std::byte>& out) {
  std::vector<Bytes> words;
  for (const std::string_view arg : args) words.push_back(as_bytes(arg));
  return encode_command(words, out);
}

}  // namespace snowflk::kv
