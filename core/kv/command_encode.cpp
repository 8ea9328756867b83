// Encodes a client's request in the binary format of command.hpp.
#include <optional>

#include "core/base/assert.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/bitcask/io/layout.hpp"
#include "core/kv/command.hpp"
#include "core/kv/draft.hpp"
#include "core/kv/transaction_encode.hpp"
#include "core/wire/number.hpp"

namespace snowflk::kv {
namespace {

CommandError too_large(std::string_view what, u64 size, u64 limit) {
  return CommandError{"ERR " + std::string(what) + " is too large (" + std::to_string(size) +
                      " bytes; the limit is " + std::to_string(limit) + ")"};
}

/// Encodes all operands but the first as the value of one record. The header holds the first.
class FurtherOperands {
 public:
  explicit FurtherOperands(const Draft& draft) {
    for (u32 at = 1; at < spec_of(draft.op).operands; ++at) {
      bitcask::store_le<i64>(bytes_.data() + size_, draft.operands[at]);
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
void for_each_record(const Draft& draft, Visit&& visit) {
  const bool values = spec_of(draft.op).has(kBringsValues);
  SNOWFLK_ASSERT(!values || draft.keys.size() % 2 == 0);
  for (std::size_t at = 0; at < draft.keys.size(); at += values ? 2 : 1) {
    visit(draft.keys[at], values ? draft.keys[at + 1] : Bytes{});
  }
  if (draft.equal_to != nullptr) visit(Bytes{}, *draft.equal_to);
  const FurtherOperands operands(draft);
  if (!operands.bytes().empty()) visit(Bytes{}, operands.bytes());
}

struct Size {
  u32 records = 0;
  u64 bytes = kCommandHeaderBytes;
};

/// Returns the encoded size, or an error if a key, a value or the whole command is too large.
std::expected<Size, CommandError> measure(const Draft& draft) {
  Size size;
  std::optional<CommandError> fault;
  for_each_record(draft, [&](Bytes key, Bytes value) {
    if (fault) return;
    if (key.size() > machine::kKeyBytesMax) {
      fault = too_large("key", key.size(), machine::kKeyBytesMax);
    } else if (value.size() > machine::kValueBytesMax) {
      fault = too_large("value", value.size(), machine::kValueBytesMax);
    } else {
      size.records += 1;
      size.bytes += bitcask::record_bytes(key.size(), value.size());
    }
  });
  if (!fault && size.bytes > machine::kCommandBytesMax) {
    fault = too_large("command", size.bytes, machine::kCommandBytesMax);
  }
  if (fault) return std::unexpected(*std::move(fault));
  return size;
}

}  // namespace

std::expected<Op, CommandError> encode_draft(const Draft& draft, std::vector<std::byte>& out) {
  const auto size = measure(draft);
  if (!size) return std::unexpected(size.error());
  const std::size_t start = out.size();
  out.resize(start + kCommandHeaderBytes);
  store_header(draft, size->records, MutableBytes{out}.subspan(start));
  for_each_record(draft, [&](Bytes key, Bytes value) { bitcask::encode_record(key, value, out); });
  SNOWFLK_ASSERT(out.size() - start == size->bytes);
  return draft.op;
}

void store_header(const Draft& draft, u32 records, MutableBytes command) {
  SNOWFLK_ASSERT(command.size() >= kCommandHeaderBytes);
  std::byte* at = command.data();
  at[0] = std::byte{kCommandVersion};
  at[1] = static_cast<std::byte>(draft.op);
  bitcask::store_le<u16>(at + 2, draft.flags);
  bitcask::store_le<u32>(at + 4, records);
  bitcask::store_le<i64>(at + 8, draft.operands[0]);
}

std::expected<void, CommandError> read_words(std::span<const Bytes> words, Draft& draft) {
  const std::size_t operands = spec_of(draft.op).operands;
  SNOWFLK_ASSERT(words.size() >= operands);
  draft.keys = words.first(words.size() - operands);
  for (std::size_t at = 0; at < operands; ++at) {
    const auto number = wire::parse_integer(as_text(words[draft.keys.size() + at]));
    if (!number) return std::unexpected(CommandError{std::string(kNotAnIntegerText)});
    draft.operands[at] = *number;
  }
  return {};
}

std::expected<Op, CommandError> encode_command(std::span<const Bytes> args,
                                               std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(out.size() % bitcask::kRecordAlign == 0);
  const auto called = command_table().check(args);
  if (!called) return std::unexpected(called.error());
  const CommandSpec& spec = **called;
  if (find_op(spec.op) == nullptr) {
    return std::unexpected(
        CommandError{"ERR '" + std::string(spec.name) + "' is a command of the connection"});
  }
  if (is_transaction(spec.op)) {
    if (const auto done = encode_exec(spec.op, args.subspan(1), out); !done) {
      return std::unexpected(done.error());
    }
    return spec.op;
  }
  Draft draft;
  if (const auto done = read_call(spec, args.subspan(1), draft); !done) {
    return std::unexpected(done.error());
  }
  return encode_draft(draft, out);
}

std::expected<void, CommandError> read_call(const CommandSpec& spec, std::span<const Bytes> words,
                                            Draft& draft) {
  SNOWFLK_ASSERT(!is_transaction(spec.op));
  draft.op = spec.op;
  draft.flags = spec.op_flags;
  draft.name = spec.name;
  const ReadWords read = spec.read != nullptr ? spec.read : read_words;
  if (auto done = read(words, draft); !done) return done;
  if (spec_of(draft.op).has(kBringsValues) && draft.keys.size() % 2 != 0) {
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
  if (pairs.empty()) return encode_draft({.op = Op::del, .keys = deleted}, out);
  if (deleted.empty()) return encode_draft({.op = Op::mset, .keys = pairs}, out);
  std::vector<Bytes> words;
  for (const Bytes key : deleted) words.insert(words.end(), {key, Bytes{}});
  words.insert(words.end(), pairs.begin(), pairs.end());
  return encode_draft({.op = Op::del_mset, .keys = words, .operands = {std::ssize(deleted)}}, out);
}

std::expected<Op, CommandError> encode_command(std::span<const std::string_view> args,
                                               std::vector<std::byte>& out) {
  std::vector<Bytes> words;
  for (const std::string_view arg : args) words.push_back(as_bytes(arg));
  return encode_command(words, out);
}

}  // namespace snowflk::kv
