#include "core/kv/transaction_encode.hpp"

#include <string>

#include "core/base/assert.hpp"
#include "core/kv/command.hpp"
#include "core/kv/parsed_command.hpp"
#include "core/wire/number.hpp"

namespace snowflk::kv {

std::expected<void, CommandError> TransactionEncoder::add(std::span<const Bytes> args) {
  using machine::ReplyKind;
  const auto checked_spec = command_table().check(args);
  if (!checked_spec) return std::unexpected{checked_spec.error()};
  const CommandSpec& spec = **checked_spec;
  const auto add_constant_reply = [&](ReplyKind kind, std::string_view text) {
    const std::array words{Bytes{}, as_bytes(text)};
    return add_parsed({.op = Op::say, .keys = words, .operands = {static_cast<i64>(kind)}});
  };
  if (spec.name == "unwatch") return add_constant_reply(ReplyKind::ok, "");
  if (spec.name == "ping" || spec.name == "echo") {
    if (args.size() > 2) return add_constant_reply(ReplyKind::error, wrong_arity(spec.name).text);
    return args.size() == 1 ? add_constant_reply(ReplyKind::simple, "PONG")
                            : add_constant_reply(ReplyKind::bulk, as_text(args[1]));
  }
  const OpSpec* const op = find_op(spec.op);
  if (op == nullptr || op->has(kNotInTransaction)) {
    return std::unexpected{CommandError{"ERR Command not allowed inside a transaction"}};
  }
  ParsedCommand parsed_command;
  const auto parse_result = parse_command_args(spec, args.subspan(1), parsed_command);
  return parse_result ? add_parsed(parsed_command)
                      : add_constant_reply(ReplyKind::error, parse_result.error().text);
}

std::expected<void, CommandError> TransactionEncoder::add_watch_precondition(Bytes key, i64 token) {
  return add_parsed({.op = Op::unchanged, .keys = {&key, 1}, .operands = {token}});
}

std::expected<void, CommandError> TransactionEncoder::add_parsed(
    const ParsedCommand& parsed_command) {
  SNOWFLK_ASSERT(!spec_of(parsed_command.op).has(kNotInTransaction));
  std::vector<std::byte> command;
  if (const auto op = encode_parsed(parsed_command, command); !op) {
    return std::unexpected{op.error()};
  }
  if (kCommandHeaderBytes + bytes() + bitcask::kRecordHeaderBytes + command.size() >
      machine::kCommandBytesMax) {
    return std::unexpected{CommandError{"ERR transaction is too large (the limit is " +
                                        std::to_string(machine::kCommandBytesMax) + " bytes)"}};
  }
  constexpr u32 kIncrByFloatCountMax = 1000;  // One INCRBYFLOAT can take 200 microseconds.
  if (parsed_command.op == Op::incrbyfloat && incrbyfloat_count_ == kIncrByFloatCountMax) {
    return std::unexpected{CommandError{"ERR a transaction may contain at most " +
                                        std::to_string(kIncrByFloatCountMax) +
                                        " INCRBYFLOAT commands"}};
  }
  if (parsed_command.op == Op::incrbyfloat) incrbyfloat_count_ += 1;
  bitcask::encode_record({}, Bytes{command}.first(kCommandHeaderBytes), encoded_parts_);
  encoded_parts_.insert(encoded_parts_.end(), command.begin() + kCommandHeaderBytes, command.end());
  has_writes_ = has_writes_ || spec_of(parsed_command.op).has(kMutates);
  record_count_ += 1 + bitcask::load_le<u32>(command.data() + 4);
  return {};
}

void TransactionEncoder::finish(Op op, std::vector<std::byte>& out) const {
  SNOWFLK_ASSERT(kCommandHeaderBytes + encoded_parts_.size() <= machine::kCommandBytesMax);
  SNOWFLK_ASSERT(encoded_parts_.empty() == (record_count_ == 0));
  out.resize(out.size() + kCommandHeaderBytes);
  store_header({.op = op}, record_count_, MutableBytes{out}.last(kCommandHeaderBytes));
  out.insert(out.end(), encoded_parts_.begin(), encoded_parts_.end());
}

std::expected<void, CommandError> encode_exec(Op op, std::span<const Bytes> words,
                                              std::vector<std::byte>& out) {
  TransactionEncoder encoder;
  while (!words.empty()) {
    const i64 count = wire::parse_integer(as_text(words[0])).value_or(0);
    if (count < 1 || count >= std::ssize(words)) return std::unexpected{syntax_error()};
    const auto args = words.subspan(1, static_cast<std::size_t>(count));
    words = words.subspan(1 + args.size());
    const bool is_precondition = op == Op::exec && equals_ignore_case(args[0], "unchanged");
    const i64 token = count == 3 ? wire::parse_integer(as_text(args[2])).value_or(-1) : -1;
    if (is_precondition && token < 0) return std::unexpected{syntax_error()};
    auto result =
        is_precondition ? encoder.add_watch_precondition(args[1], token) : encoder.add(args);
    if (!result) return result;
  }
  if (op == Op::exec_ro && encoder.writes()) {
    return std::unexpected{CommandError{"ERR SNOWFLK.EXEC_RO accepts only read-only commands"}};
  }
  encoder.finish(op, out);
  return {};
}

}  // namespace snowflk::kv
