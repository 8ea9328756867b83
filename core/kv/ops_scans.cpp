// The ops that list keys. They never go through the log.
//
// A scan walks the hashes of the keys upwards, a slice at a time. The salt of the hash is the id of
// the cluster, so a cursor holds on every member, after a restart, and however the tables split.
//
//   cursor = 20 bits of the salt's hash | the first 32 bits of the next hash
//
// It has fewer than 53 bits, because some clients keep it in a double.
#include <algorithm>
#include <string>
#include <vector>

#include "core/base/assert.hpp"
#include "core/kv/glob.hpp"
#include "core/kv/ops.hpp"

namespace snowflk::kv {
namespace {

constexpr unsigned kCursorBits = 32;
constexpr u64 kScanEnd = u64{1} << kCursorBits;
constexpr u64 kScanCountMax = 10'000;
constexpr u64 kKeysMax = 100'000;
constexpr u64 kWorkOfKey = 64;  // See machine::Query::spend().
constexpr u64 kWorkOfStep = 4;  // of a pattern

/// The keys that fit the pattern of a call.
class Listing {
 public:
  explicit Listing(const Call& call) : call_(call), glob_(as_text(call.key())) {}

  void offer(Bytes key) {
    call_.state.spend(kWorkOfKey + key.size());
    if (is_too_much() || call_.state.records().deadlines().has_expired(key)) return;
    const u64 steps = glob_.steps();
    const bool fits = !call_.command.has(kOfOtherType) && glob_.matches(as_text(key));
    call_.state.spend((glob_.steps() - steps) * kWorkOfStep);
    if (!fits) return;
    keys_.push_back(as_text(key));
    bytes_ += machine::ReplyWriter::kBulkHeadBytes + key.size();
  }
  [[nodiscard]] bool is_too_slow() const { return glob_.is_spent(); }
  [[nodiscard]] bool is_too_much() const {
    return is_too_slow() || bytes_ > machine::kReplyBytesMax;
  }
  void refuse() const {
    SNOWFLK_ASSERT(is_too_much());
    call_.fail(
        is_too_slow()
            ? "ERR the pattern takes too long to match: simplify it, or SCAN with a small COUNT"
            : "ERR reply is too large: use SCAN");
  }
  void write() {
    SNOWFLK_ASSERT(!is_too_much());
    std::ranges::sort(keys_);
    call_.reply.array(static_cast<u32>(keys_.size()));
    for (const std::string_view key : keys_) call_.reply.bulk(as_bytes(key));
  }

 private:
  const Call& call_;
  Glob glob_;
  std::vector<std::string_view> keys_;
  u64 bytes_ = 64;  // for the heads of the reply, and a cursor
};

}  // namespace

void run_scan(const Call& call) {
  const bitcask::Keydir& keys = call.state.records().keydir();
  const u64 mark = (keys.hash_of({}) >> 44 | 1) << kCursorBits;
  const auto cursor = static_cast<u64>(call.command.operand(0));
  const u64 position = cursor % kScanEnd;
  if (cursor != 0 && cursor - position != mark) return call.fail(kInvalidCursorText);
  const u64 count = std::min(static_cast<u64>(call.command.operand(1)), kScanCountMax);
  unsigned bits = 0;
  while (bits < kCursorBits && keys.size() >> bits > count) bits += 1;
  for (;; ++bits) {
    const u64 prefix = position >> (kCursorBits - bits);
    Listing listing{call};
    call.state.spend(keys.size() / std::max<u64>(keys.tables(), 1) * kWorkOfKey);  // a whole table
    keys.for_each_with_prefix(bits, prefix, [&](Bytes key, u64) {
      if (keys.hash_of(key) >> kCursorBits >= position) listing.offer(key);
    });
    if (listing.is_too_much()) {
      if (listing.is_too_slow() || bits == kCursorBits) return listing.refuse();
      continue;
    }
    const u64 next = (prefix + 1) << (kCursorBits - bits);
    SNOWFLK_ASSERT(next > position);  // So every scan ends.
    SNOWFLK_ASSERT(next <= kScanEnd);
    call.reply.array(2);
    call.reply.bulk(as_bytes(std::to_string(next == kScanEnd ? 0 : mark + next)));
    return listing.write();
  }
}

void run_keys(const Call& call) {
  if (call.keys.size() > kKeysMax) {
    return call.fail("ERR KEYS is refused with more than " + std::to_string(kKeysMax) +
                     " keys: use SCAN");
  }
  Listing listing{call};
  call.state.records().keydir().for_each([&](Bytes key, u64) { listing.offer(key); });
  listing.is_too_much() ? listing.refuse() : listing.write();
}

void run_randomkey(const Call& call) {
  if (call.keys.size() == 0) return call.reply.nil();
  const bitcask::Records& records = call.state.records();
  const u64 drawn = mix64(call.state.nonce() ^ mix64(call.state.index().value));
  std::vector<Bytes> found;
  for (u64 table = drawn >> 32; found.empty(); ++table) {
    records.keydir().for_each_in(table % records.keydir().tables(), [&](Bytes key, u64) {
      call.state.spend(kWorkOfKey + key.size());
      if (!records.deadlines().has_expired(key)) found.push_back(key);
    });
  }
  call.reply.bulk(found[drawn % found.size()]);
}

}  // namespace snowflk::kv
