// The opcodes of the key-value state machine.
//
// Several Redis commands can share an op: SETNX and GETSET map to `set`, DECR to `incr_by`, and
// UNLINK to `del`. The mapping is in command_table.cpp, and the ops are implemented in ops*.cpp.
#pragma once

#include <array>
#include <string_view>

#include "core/base/assert.hpp"
#include "core/base/types.hpp"

namespace snowflk::kv {

/// Logs hold these numbers, so they must never change. Each comment lists the op's keys and
/// values and, after a semicolon, its integer operands.
enum class Op : u8 {
  get = 1,              // a key
  mget = 2,             // keys
  exists = 3,           // keys
  strlen = 4,           // a key
  dbsize = 5,           // no keys
  set = 6,              // a key and its value
  mset = 7,             // keys and values
  append = 8,           // a key, and the bytes to append
  incr_by = 9,          // a key; the number to add
  del = 10,             // keys
  getdel = 11,          // a key
  getrange = 12,        // a key; the first and the last byte
  type = 13,            // a key
  replace_member = 14,  // no keys; the member id and the id of its new data directory
  give_up = 15,         // no keys; up to four members that an upgrade need not wait for (0: unused)
  msetnx = 16,          // keys and values
  del_mset = 17,        // keys to delete, then keys and values to set; how many are deleted
  flush = 18,           // no keys
  expire = 19,          // a key; the expiry time
  persist = 20,         // a key
  getex = 21,           // a key; the expiry time. Without flags, it clears the expiry
  ttl = 22,             // a key
  rename = 23,          // two keys
  copy = 24,            // two keys
  delifeq = 25,         // a key, and the expected value
  incrbyfloat = 26,     // a key, and the number as text
  setrange = 27,        // a key, and the bytes; their offset
  setbit = 28,          // a key; the offset and the bit
  getbit = 29,          // a key; the offset
  bitcount = 30,        // a key; the first and the last byte or bit
  scan = 31,            // a pattern; the cursor and the count
  keys = 32,            // a pattern
  randomkey = 33,       // no keys
  watch = 34,           // keys
  exec = 35,            // a transaction: the header and the records of each part
  unchanged = 36,       // a key; its watch token. A precondition of a transaction
  say = 37,             // an empty key, and the text of a fixed reply (as for PING); a ReplyKind
  exec_ro = 38,         // as exec, with parts that only read
};

constexpr bool is_transaction(Op op) { return op == Op::exec || op == Op::exec_ro; }

/// How many keys a command takes. With `two`, only the first key's value is read.
enum class KeyArity : u8 { none, one, two, many };

// The traits of an op.
inline constexpr u8 kMutates = 1;        // a write, which goes through the log; reads use ReadIndex
inline constexpr u8 kCarriesValues = 2;  // each key of the command comes with a value
inline constexpr u8 kReadsValues = 4;    // reads the current values of its keys
inline constexpr u8 kFreesSpace = 8;     // stores no value, so it may run when the disk is full
inline constexpr u8 kNotInTransaction = 16;   // not allowed in a transaction
inline constexpr u8 kOnlyInTransaction = 32;  // allowed only in a transaction

// The flags of a command. A SET has at most one condition (NX, XX or IFEQ), and at most one of
// KEEPTTL, a relative expiry and an absolute expiry.
inline constexpr u16 kIfAbsent = 1;           // NX: only if the key, TTL or destination is absent
inline constexpr u16 kIfPresent = 2;          // XX
inline constexpr u16 kIfEqual = 4;            // IFEQ old
inline constexpr u16 kReturnOld = 8;          // GET
inline constexpr u16 kReturnInteger = 16;     // SETNX answers 1 or 0; only with NX, not with GET
inline constexpr u16 kKeepTtl = 32;           // KEEPTTL
inline constexpr u16 kRelativeExpiry = 64;    // the time is in ms from the entry's timestamp
inline constexpr u16 kAbsoluteExpiry = 128;   // the time is in ms since the Unix epoch
inline constexpr u16 kIfExpiryLater = 256;    // GT
inline constexpr u16 kIfExpiryEarlier = 512;  // LT
inline constexpr u16 kInSeconds = 1024;       // TTL answers in seconds
inline constexpr u16 kRangeInBits = 2048;     // the range of BITCOUNT counts bits
inline constexpr u16 kNonStringType = 4096;   // SCAN with a TYPE other than string
inline constexpr u16 kHasExpiry = kRelativeExpiry | kAbsoluteExpiry;
inline constexpr u16 kSetFlags =
    kIfAbsent | kIfPresent | kIfEqual | kReturnOld | kReturnInteger | kKeepTtl | kHasExpiry;
/// The protocol version that added key expiry.
inline constexpr u16 kExpiryMinVersion = 5;

struct OpSpec {
  Op op{};
  std::string_view name;  // spelled as in `Op`
  KeyArity keys = KeyArity::none;
  u8 traits = 0;
  u32 operands = 0;  // the number of integer operands
  u16 flags = 0;     // the allowed command flags
  u16 since = 0;     // the protocol version that added the op; 0 if it has always existed

  [[nodiscard]] constexpr bool has(u8 trait) const { return (traits & trait) != 0; }
};

inline constexpr u32 kOperandsMax = 4;

inline constexpr std::array kOps = std::to_array<OpSpec>({
    {Op::get, "get", KeyArity::one, kReadsValues},
    {Op::mget, "mget", KeyArity::many, kReadsValues},
    {Op::exists, "exists", KeyArity::many},
    {Op::strlen, "strlen", KeyArity::one, kReadsValues},
    {Op::dbsize, "dbsize", KeyArity::none},
    {Op::set, "set", KeyArity::one, kMutates | kCarriesValues, 0, kSetFlags},
    {Op::mset, "mset", KeyArity::many, kMutates | kCarriesValues},
    {Op::append, "append", KeyArity::one, kMutates | kCarriesValues | kReadsValues},
    {Op::incr_by, "incr_by", KeyArity::one, kMutates | kReadsValues, 1},
    {Op::del, "del", KeyArity::many, kMutates | kFreesSpace},
    {Op::getdel, "getdel", KeyArity::one, kMutates | kReadsValues | kFreesSpace},
    {Op::getrange, "getrange", KeyArity::one, kReadsValues, 2, 0, 4},
    {Op::type, "type", KeyArity::one, 0, 0, 0, 4},
    {Op::replace_member, "replace_member", KeyArity::none, kMutates | kNotInTransaction, 2, 0, 4},
    {Op::give_up, "give_up", KeyArity::none, kMutates | kNotInTransaction, kOperandsMax, 0, 4},
    {Op::msetnx, "msetnx", KeyArity::many, kMutates | kCarriesValues, 0, 0, 4},
    {Op::del_mset, "del_mset", KeyArity::many, kMutates | kCarriesValues, 1, 0, 5},
    {Op::flush, "flush", KeyArity::none, kMutates | kFreesSpace, 0, 0, 5},
    {Op::expire, "expire", KeyArity::one, kMutates | kFreesSpace, 1,
     kHasExpiry | kIfAbsent | kIfPresent | kIfExpiryLater | kIfExpiryEarlier, 5},
    {Op::persist, "persist", KeyArity::one, kMutates | kFreesSpace, 0, 0, 5},
    {Op::getex, "getex", KeyArity::one, kMutates | kReadsValues | kFreesSpace, 1,
     kHasExpiry | kKeepTtl, 5},
    {Op::ttl, "ttl", KeyArity::one, 0, 0, kHasExpiry | kInSeconds, 5},
    {Op::rename, "rename", KeyArity::two, kMutates | kReadsValues, 0, kIfAbsent, 5},
    {Op::copy, "copy", KeyArity::two, kMutates | kReadsValues, 0, kIfAbsent, 5},
    {Op::delifeq, "delifeq", KeyArity::one, kMutates | kCarriesValues | kReadsValues | kFreesSpace,
     0, 0, 5},
    {Op::incrbyfloat, "incrbyfloat", KeyArity::one, kMutates | kCarriesValues | kReadsValues, 0, 0,
     5},
    {Op::setrange, "setrange", KeyArity::one, kMutates | kCarriesValues | kReadsValues, 1, 0, 5},
    {Op::setbit, "setbit", KeyArity::one, kMutates | kReadsValues, 2, 0, 5},
    {Op::getbit, "getbit", KeyArity::one, kReadsValues, 1, 0, 5},
    {Op::bitcount, "bitcount", KeyArity::one, kReadsValues, 2, kRangeInBits, 5},
    {Op::scan, "scan", KeyArity::one, kNotInTransaction, 2, kNonStringType, 5},
    {Op::keys, "keys", KeyArity::one, kNotInTransaction, 0, 0, 5},
    {Op::randomkey, "randomkey", KeyArity::none, kNotInTransaction, 0, 0, 5},
    {Op::watch, "watch", KeyArity::many, kNotInTransaction, 0, 0, 5},
    {Op::exec, "exec", KeyArity::none, kMutates | kNotInTransaction, 0, 0, 5},
    {Op::unchanged, "unchanged", KeyArity::one, kOnlyInTransaction, 1, 0, 5},
    {Op::say, "say", KeyArity::one, kCarriesValues | kOnlyInTransaction, 1, 0, 5},
    {Op::exec_ro, "exec_ro", KeyArity::none, kNotInTransaction, 0, 0, 6},
});

/// Returns the spec of `op`, or null if the opcode is unknown, as it may be in untrusted input.
constexpr const OpSpec* find_op(Op op) {
  const auto number = static_cast<std::size_t>(op);
  return number >= 1 && number <= kOps.size() ? &kOps[number - 1] : nullptr;
}

static_assert([] {
  for (const OpSpec& spec : kOps) {
    if (find_op(spec.op) != &spec || spec.operands > kOperandsMax) return false;
    // A write may read only one value, because `CommandInfo::needs` holds a single key.
    if (spec.has(kMutates) && spec.has(kReadsValues) && spec.keys == KeyArity::many) return false;
  }
  return true;
}());

/// REQUIRES: `op` is a known opcode.
constexpr const OpSpec& spec_of(Op op) {
  const OpSpec* const spec = find_op(op);
  SNOWFLK_ASSERT(spec != nullptr);
  return *spec;
}

constexpr std::string_view name_of(Op op) {
  const OpSpec* const spec = find_op(op);
  return spec != nullptr ? spec->name : "?";
}

}  // namespace snowflk::kv
