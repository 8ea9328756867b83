// What each op does: one function each, found by the rows of op.hpp.
#include "core/kv/ops.hpp"

#include <algorithm>
#include <charconv>
#include <type_traits>

#include "core/base/assert.hpp"
#include "core/machine/limits.hpp"
#include "core/wire/number.hpp"

namespace snowflk::kv {
namespace {

constexpr std::string_view kOverflow = "ERR increment or decrement would overflow";
constexpr std::string_view kValueTooLong =
    "ERR string exceeds maximum allowed size (proto-max-bulk-len)";
constexpr std::string_view kReplyTooLarge = "ERR reply is too large: ask for fewer keys at once";
constexpr std::string_view kRanWithoutValue =
    "ERR outcome unknown: the value was found damaged after the command was logged";

template <Op op>
using Given = std::conditional_t<spec_of(op).has(kChanges), Change, const Query>;

/// Each op has a specialization below. If one is missing, this file does not compile.
template <Op op>
void run_op(Given<op>& /*given*/) = delete;

void answer(machine::ReplyWriter& reply, const std::optional<Bytes>& value) {
  value ? reply.bulk(*value) : reply.nil();
}

// ---- Ops that read -------------------------------------------------------------------------

template <>
void run_op<Op::get>(const Query& query) {
  answer(query.reply, query.value_of(query.command.first().key));
}

template <>
void run_op<Op::mget>(const Query& query) {
  if (query.values_exceed_reply()) {
    return query.reply.error(machine::ErrorKind::command, kReplyTooLarge);
  }
  query.reply.array(query.command.key_count());
  query.command.for_each_key(
      [&](const CommandRecord& record) { answer(query.reply, query.value_of(record.key)); });
}

template <>
void run_op<Op::exists>(const Query& query) {
  i64 count = 0;
  query.command.for_each_key(
      [&](const CommandRecord& record) { count += query.has(record.key) ? 1 : 0; });
  query.reply.integer(count);
}

template <>
void run_op<Op::strlen>(const Query& query) {
  const auto value = query.value_of(query.command.first().key);
  query.reply.integer(value ? static_cast<i64>(value->size()) : 0);
}

/// The bytes from `first` to `last`. A negative index counts from the end; one that lies before the
/// start means the start, as in Redis.
Bytes part_of(Bytes value, i64 first, i64 last) {
  if (first < 0 && last < 0 && first > last) return {};
  const auto size = static_cast<i64>(value.size());
  const auto place_of = [&](i64 index) {
    return std::max(index < 0 ? size + index : index, i64{0});
  };
  const i64 from = place_of(first);
  const i64 to = std::min(place_of(last), size - 1);
  if (from > to) return {};
  return value.subspan(static_cast<std::size_t>(from), static_cast<std::size_t>(to - from + 1));
}

template <>
void run_op<Op::getrange>(const Query& query) {
  const auto value = query.value_of(query.command.first().key);
  query.reply.bulk(
      part_of(value.value_or(Bytes{}), query.command.operand(0), query.command.operand(1)));
}

template <>
void run_op<Op::type>(const Query& query) {
  query.reply.simple(query.has(query.command.first().key) ? "string" : "none");
}

template <>
void run_op<Op::dbsize>(const Query& query) {
  query.reply.integer(static_cast<i64>(query.size()));
}

// ---- Ops that change the data --------------------------------------------------------------

template <>
void run_op<Op::set>(Change& change) {
  const CommandView& command = change.command;
  const CommandRecord record = command.first();
  const bool exists = change.has(record.key);
  std::optional<Bytes> old;
  if (sees_values(command)) old = change.value_of(record.key);

  bool met = true;
  if (command.has(kIfAbsent)) met = !exists;
  if (command.has(kIfPresent)) met = exists;
  if (command.has(kIfEqual)) met = old && std::ranges::equal(*old, command.second().value);

  if (command.has(kReturnOld)) {
    answer(change.reply, old);
  } else if (command.has(kReturnInteger)) {
    change.reply.integer(met ? 1 : 0);
  } else {
    met ? change.reply.ok() : change.reply.nil();
  }
  if (met) change.put(record);  // Last: it may move what `old` borrows.
}

template <>
void run_op<Op::mset>(Change& change) {
  change.put_all();
  change.reply.ok();
}

template <>
void run_op<Op::msetnx>(Change& change) {
  bool none_exists = true;
  change.command.for_each_key(
      [&](const CommandRecord& record) { none_exists = none_exists && !change.has(record.key); });
  if (none_exists) change.put_all();
  change.reply.integer(none_exists ? 1 : 0);
}

template <>
void run_op<Op::append>(Change& change) {
  const CommandRecord record = change.command.first();
  const auto old = change.value_of(record.key);
  const u64 size = (old ? old->size() : 0) + record.value.size();
  if (size > machine::kValueBytesMax) {
    return change.reply.error(machine::ErrorKind::command, kValueTooLong);
  }
  change.reply.integer(static_cast<i64>(size));
  if (!old) {
    change.put(record);  // The value is what was sent: nothing is computed.
  } else if (!record.value.empty()) {
    change.put_computed(record.key, *old, record.value);
  }
}

template <>
void run_op<Op::incr_by>(Change& change) {
  const Bytes key = change.command.first().key;
  const auto old = change.value_of(key);
  const auto number = old ? wire::parse_integer(as_text(*old)) : std::optional<i64>{0};
  if (!number) return change.reply.error(machine::ErrorKind::command, kNotAnIntegerText);
  i64 sum = 0;
  if (__builtin_add_overflow(*number, change.command.operand(), &sum)) {
    return change.reply.error(machine::ErrorKind::command, kOverflow);
  }
  change.reply.integer(sum);
  char digits[24];
  const auto end = std::to_chars(digits, digits + sizeof digits, sum).ptr;
  const std::string_view text(digits, static_cast<std::size_t>(end - digits));
  change.put_computed(key, as_bytes(text));
}

template <>
void run_op<Op::del>(Change& change) {
  i64 deleted = 0;
  change.command.for_each_key(
      [&](const CommandRecord& record) { deleted += change.erase(record.key) ? 1 : 0; });
  change.reply.integer(deleted);
}

/// The operand says how many of the keys are deleted. They come first, and the others are set.
template <>
void run_op<Op::del_mset>(Change& change) {
  i64 deletions = change.command.operand();
  change.command.for_each_key([&](const CommandRecord& record) {
    if (deletions == 0) return change.put(record);
    change.erase(record.key);
    deletions -= 1;
  });
  change.reply.ok();
}

template <>
void run_op<Op::getdel>(Change& change) {
  const Bytes key = change.command.first().key;
  answer(change.reply, change.value_of(key));
  change.erase(key);
}

/// Changes no data: the node takes note of it (core/node/membership/member_directories.hpp).
template <>
void run_op<Op::replace_member>(Change& change) {
  change.leave_to_node();
  change.reply.ok();
}

/// Changes no data: the leader has carried it out (core/node/membership/upgrades.cpp).
template <>
void run_op<Op::give_up>(Change& change) {
  change.reply.ok();
}

/// Looks for the command's op from `row` of kOps on, and runs it.
template <std::size_t row, class Context>
void run_from(Context& context) {
  if constexpr (row < kOps.size()) {
    constexpr Op kOp = kOps[row].op;
    if (context.command.op() != kOp) return run_from<row + 1>(context);
    if constexpr (std::is_convertible_v<Context&, Given<kOp>&>) return run_op<kOp>(context);
  }
  SNOWFLK_ASSERT(false);  // A Query was given an op that changes the data.
}

}  // namespace

void run(const Query& query) { run_from<0>(query); }
void run(Change& change) { run_from<0>(change); }

void run_without_value(Change& change) {
  change.reply.error(machine::ErrorKind::unknown, kRanWithoutValue);
  const CommandView& command = change.command;
  if (is_read_only(command)) return;
  SNOWFLK_ASSERT(command.key_count() == 1);
  const CommandRecord record = command.first();
  if (command.op() == Op::getdel) {
    change.erase(record.key);
  } else if (command.op() != Op::set || command.has(kIfEqual)) {
    change.put_unknown(record.key);
  } else if (!command.has(kIfAbsent)) {
    change.put(record);
  }
}

void Change::put(const CommandRecord& record) {
  state_.put(record.offset, record.length, record.key, record.value);
}

void Change::put_all() {
  constexpr u32 kBulkKeysMin = 256;
  if (command.key_count() < kBulkKeysMin) {
    return command.for_each_key([&](const CommandRecord& record) { put(record); });
  }
  bitcask::BulkPuts bulk = state_.bulk();
  command.for_each_key(
      [&](const CommandRecord& record) { bulk.put(record.offset, record.length, record.key); });
  bulk.flush();
}

}  // namespace snowflk::kv
