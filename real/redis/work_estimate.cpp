#include "real/redis/work_estimate.hpp"

#include <algorithm>

#include "core/kv/transaction.hpp"

namespace snowflk::real {
namespace {

constexpr u64 kFloatSumBytes = 32 << 10;  // cost of a long INCRBYFLOAT, in byte equivalents

/// GET and MGET are exempt: they return all they read, and replies are limited separately.
bool may_be_expensive(kv::Op op, u16 flags) {
  const kv::OpSpec* const spec = kv::find_op(op);
  if (spec == nullptr || op == kv::Op::get || op == kv::Op::mget) return false;
  return spec->has(kv::kReadsValues) || kv::is_transaction(op) || (flags & kv::kIfEqual) != 0;
}

u64 offset_in(const kv::CommandView& part) {
  const auto offset = static_cast<u64>(part.operand());
  if (part.op() == kv::Op::setbit) return offset / 8;
  return part.op() == kv::Op::setrange ? offset : 0;
}

}  // namespace

u64 estimate_work(Bytes command, const StepTarget& node, u64& longest) {
  longest = std::max<u64>(longest, command.size());
  if (command.size() < kv::kCommandHeaderBytes) return 0;
  // Peek at the op and flags in the command header, to avoid decoding cheap commands.
  if (!may_be_expensive(static_cast<kv::Op>(command[1]), bitcask::load_le<u16>(&command[2]))) {
    return 0;
  }
  const auto call = machine::decode_session_call(command);
  const auto view = kv::decode_command(call ? call->command : command);
  if (!view) return 0;
  u64 work = 0;
  for (const kv::CommandView& part : view->parts()) {
    if (!may_be_expensive(part.op(), part.flags())) continue;
    if (part.op() == kv::Op::incrbyfloat) work += kFloatSumBytes;
    longest = std::max({longest, offset_in(part), node.stored_bytes(part.first().key)});
    work += std::min<u64>(longest, machine::kValueBytesMax);
  }
  return std::min(work, kv::kTransactionBytesMax);
}

}  // namespace snowflk::real
