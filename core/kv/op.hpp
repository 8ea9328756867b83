// The ops of the machine, one row each.
//
// Clients know more names than there are ops: SETNX and GETSET are a `set`, DECR is an `incr_by`,
// UNLINK a `del`. command_table.cpp has a row for each of those names. What an op does is in
// ops.cpp.
#pragma once

#include <array>
#include <string_view>

#include "core/base/assert.hpp"
#include "core/base/types.hpp"

namespace snowflk::kv {

/// Logs hold these numbers, so none of them may ever change its meaning. Each comment names the
/// keys and values of a command, and after a semicolon its operands.
enum class Op : u8 {
  get = 1,              // a key
  mget = 2,             // keys
  exists = 3,           // keys
  strlen = 4,           // a key
  dbsize = 5,           // none
  set = 6,              // a key and its value
  mset = 7,             // keys and values
  append = 8,           // a key, and the bytes to append
  incr_by = 9,          // a key; the number to add
  del = 10,             // keys
  getdel = 11,          // a key
  getrange = 12,        // a key; the first and the last byte
  type = 13,            // a key
  replace_member = 14,  // none; the member, and the id of its new directory
  give_up = 15,         // none; up to four members, 0 for none
  msetnx = 16,          // keys and values
  del_mset = 17,        // keys to delete, then keys and values to set; how many are deleted
  flush = 18,           // none
  expire = 19,          // a key; the time
  persist = 20,         // a key
  getex = 21,           // a key; the time. Without a flag it removes the deadline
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
  randomkey = 33,       // none
  watch = 34,           // keys
  exec = 35,            // a transaction: the header and the records of each part
  unchanged = 36,       // a key; its token. It is a precondition of a transaction
  say = 37,             // an empty key, and the text of a reply known in advance; its tag
  exec_ro = 38,         // as exec, with parts that only read
};

constexpr bool is_transaction(Op op) { return op == Op::exec || op == Op::exec_ro; }

/// How many keys a command has. Of two, it sees only the value of the first.
enum class Keys : u8 { none, one, two, many };

// The traits of an op.
inline constexpr u8 kChanges = 1;       // it goes through the log; the others through ReadIndex
inline constexpr u8 kBringsValues = 2;  // each key of the command comes with a value
inline constexpr u8 kSeesValues = 4;    // the machine must know the present values of the keys
inline constexpr u8 kFrees = 8;         // it stores no value
inline constexpr u8 kOnlyAlone = 16;    // it is never part of a transaction
inline constexpr u8 kOnlyPart = 32;     // it is always part of one

// The flags of a command. A set has at most one of 1, 2 and 4, and one of 32, 64 and 128.
inline constexpr u16 kIfAbsent = 1;        // NX; expire tests the deadline, rename and copy key 2
inline constexpr u16 kIfPresent = 2;       // XX
inline constexpr u16 kIfEqual = 4;         // IFEQ old
inline constexpr u16 kReturnOld = 8;       // GET
inline constexpr u16 kReturnInteger = 16;  // SETNX answers 1 or 0; only with NX, not with GET
inline constexpr u16 kKeepsDeadline = 32;  // KEEPTTL
inline constexpr u16 kFromNow = 64;        // milliseconds from the stamp of the entry
inline constexpr u16 kFromEpoch = 128;     // milliseconds from 1970
inline constexpr u16 kIfLater = 256;       // GT
inline constexpr u16 kIfEarlier = 512;     // LT
inline constexpr u16 kInSeconds = 1024;    // TTL answers in seconds
inline constexpr u16 kInBits = 2048;       // the range of BITCOUNT counts bits
inline constexpr u16 kOfOtherType = 4096;  // SCAN wants no strings
inline constexpr u16 kTimed = kFromNow | kFromEpoch;
inline constexpr u16 kSetFlags =
    kIfAbsent | kIfPresent | kIfEqual | kReturnOld | kReturnInteger | kKeepsDeadline | kTimed;
/// The version that has added deadlines.
inline constexpr u16 kDeadlinesSince = 5;

struct OpSpec {
  Op op{};
  std::string_view name;  // the enumerator's
  Keys keys = Keys::none;
  u8 traits = 0;
  u32 operands = 0;  // whole numbers that a command has besides its keys
  u16 flags = 0;     // which a command may have
  u16 since = 0;     // the minor that has added the op; 0: the first

  [[nodiscard]] constexpr bool has(u8 trait) const { return (traits & trait) != 0; }
};

inline constexpr u32 kOperandsMax = 4;

inline constexpr std::array kOps = std::to_array<OpSpec>({
    {Op::get, "get", Keys::one, kSeesValues},
    {Op::mget, "mget", Keys::many, kSeesValues},
    {Op::exists, "exists", Keys::many},
    {Op::strlen, "strlen", Keys::one, kSeesValues},
    {Op::dbsize, "dbsize", Keys::none},
    {Op::set, "set", Keys::one, kChanges | kBringsValues, 0, kSetFlags},
    {Op::mset, "mset", Keys::many, kChanges | kBringsValues},
    {Op::append, "append", Keys::one, kChanges | kBringsValues | kSeesValues},
    {Op::incr_by, "incr_by", Keys::one, kChanges | kSeesValues, 1},
    {Op::del, "del", Keys::many, kChanges | kFrees},
    {Op::getdel, "getdel", Keys::one, kChanges | kSeesValues | kFrees},
    {Op::getrange, "getrange", Keys::one, kSeesValues, 2, 0, 4},
    {Op::type, "type", Keys::one, 0, 0, 0, 4},
    {Op::replace_member, "replace_member", Keys::none, kChanges | kOnlyAlone, 2, 0, 4},
    {Op::give_up, "give_up", Keys::none, kChanges | kOnlyAlone, kOperandsMax, 0, 4},
    {Op::msetnx, "msetnx", Keys::many, kChanges | kBringsValues, 0, 0, 4},
    {Op::del_mset, "del_mset", Keys::many, kChanges | kBringsValues, 1, 0, 5},
    {Op::flush, "flush", Keys::none, kChanges | kFrees, 0, 0, 5},
    {Op::expire, "expire", Keys::one, kChanges | kFrees, 1,
     kTimed | kIfAbsent | kIfPresent | kIfLater | kIfEarlier, 5},
    {Op::persist, "persist", Keys::one, kChanges | kFrees, 0, 0, 5},
    {Op::getex, "getex", Keys::one, kChanges | kSeesValues | kFrees, 1, kTimed | kKeepsDeadline, 5},
    {Op::ttl, "ttl", Keys::one, 0, 0, kTimed | kInSeconds, 5},
    {Op::rename, "rename", Keys::two, kChanges | kSeesValues, 0, kIfAbsent, 5},
    {Op::copy, "copy", Keys::two, kChanges | kSeesValues, 0, kIfAbsent, 5},
    {Op::delifeq, "delifeq", Keys::one, kChanges | kBringsValues | kSeesValues | kFrees, 0, 0, 5},
    {Op::incrbyfloat, "incrbyfloat", Keys::one, kChanges | kBringsValues | kSeesValues, 0, 0, 5},
    {Op::setrange, "setrange", Keys::one, kChanges | kBringsValues | kSeesValues, 1, 0, 5},
    {Op::setbit, "setbit", Keys::one, kChanges | kSeesValues, 2, 0, 5},
    {Op::getbit, "getbit", Keys::one, kSeesValues, 1, 0, 5},
    {Op::bitcount, "bitcount", Keys::one, kSeesValues, 2, kInBits, 5},
    {Op::scan, "scan", Keys::one, kOnlyAlone, 2, kOfOtherType, 5},
    {Op::keys, "keys", Keys::one, kOnlyAlone, 0, 0, 5},
    {Op::randomkey, "randomkey", Keys::none, kOnlyAlone, 0, 0, 5},
    {Op::watch, "watch", Keys::many, kOnlyAlone, 0, 0, 5},
    {Op::exec, "exec", Keys::none, kChanges | kOnlyAlone, 0, 0, 5},
    {Op::unchanged, "unchanged", Keys::one, kOnlyPart, 1, 0, 5},
    {Op::say, "say", Keys::one, kBringsValues | kOnlyPart, 1, 0, 5},
    {Op::exec_ro, "exec_ro", Keys::none, kOnlyAlone, 0, 0, 6},
});

/// The row of `op`. Null if there is none: bytes from outside may hold any number.
constexpr const OpSpec* find_op(Op op) {
  const auto number = static_cast<std::size_t>(op);
  return number >= 1 && number <= kOps.size() ? &kOps[number - 1] : nullptr;
}

static_assert([] {
  for (const OpSpec& spec : kOps) {
    if (find_op(spec.op) != &spec || spec.operands > kOperandsMax) return false;
    // CommandInfo::needs is one key.
    if (spec.has(kChanges) && spec.has(kSeesValues) && spec.keys == Keys::many) return false;
  }
  return true;
}());

/// REQUIRES: `op` has a row.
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
