// The ops that list keys. They never go through the log.
//
// SCAN visits keys in the order of a salted hash, their position (key_order.hpp), one range per
// call. The salt is the cluster id, so a cursor stays valid on other members, across restarts, and
// when keydir tables split.
//
//   cursor = 20 bits of the salt's hash | the first 32 bits of the next position
//          | 2^52 + the next position      if too many keys share those 32 bits for one call
//
// A cursor has at most 53 bits, because some clients store it in a double.
#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/base/assert.hpp"
#include "core/kv/glob.hpp"
#include "core/kv/ops.hpp"

namespace snowflk::kv {
namespace {

using bitcask::kCoarseBits;
using bitcask::KeyRange;
using bitcask::kFineBits;
using bitcask::kFineMask;
using bitcask::kKeyPositionBits;

constexpr u64 kScanEnd = u64{1} << kKeyPositionBits;
constexpr u64 kScanCountMax = 10'000;
constexpr u64 kKeysMax = 100'000;
constexpr u64 kWorkPerKey = 64;      // See machine::Query::spend().
constexpr u64 kWorkPerGlobStep = 4;  // cost of one glob matching step

/// Collects the keys that match the command's pattern.
class KeyCollector {
 public:
  explicit KeyCollector(const Call& call) : call_(call), glob_(as_text(call.key())) {}

  void offer(Bytes key) {
    call_.state.spend(kWorkPerKey + key.size());
    if (exceeds_limits() || call_.state.records().deadlines().has_expired(key)) return;
    const u64 steps = glob_.steps();
    const bool is_match = !call_.command.has(kNonStringType) && glob_.matches(as_text(key));
    call_.state.spend((glob_.steps() - steps) * kWorkPerGlobStep);
    if (!is_match) return;
    keys_.push_back(as_text(key));
    bytes_ += machine::ReplyWriter::kBulkHeadBytes + key.size();
  }
  [[nodiscard]] bool is_too_slow() const { return glob_.is_exhausted(); }
  [[nodiscard]] bool exceeds_limits() const {
    return is_too_slow() || bytes_ > machine::kReplyBytesMax;
  }
  void refuse() const {
    SNOWFLK_ASSERT(exceeds_limits());
    call_.fail(
        is_too_slow()
            ? "ERR the pattern takes too long to match: simplify it, or SCAN with a small COUNT"
            : "ERR reply is too large: use SCAN");
  }
  void write() {
    SNOWFLK_ASSERT(!exceeds_limits());
    std::ranges::sort(keys_);
    call_.reply.array(static_cast<u32>(keys_.size()));
    for (const std::string_view key : keys_) call_.reply.bulk(as_bytes(key));
  }

 private:
  const Call& call_;
  Glob glob_;
  std::vector<std::string_view> keys_;
  u64 bytes_ = 64;  // reply size; starts with an allowance for array headers and the cursor
};

u64 cursor_salt_tag(const bitcask::Keydir& keys) { return keys.hash_of({}) >> 44 | 1; }

u64 encode_cursor(u64 position, const bitcask::Keydir& keys) {
  if (position == kScanEnd) return 0;
  if ((position & kFineMask) != 0) return kScanEnd + position;
  return cursor_salt_tag(keys) << kCoarseBits | position >> kFineBits;
}

std::optional<u64> decode_cursor(u64 cursor, const bitcask::Keydir& keys) {
  const u64 position = (cursor < kScanEnd ? cursor << kFineBits : cursor) % kScanEnd;
  if (cursor != 0 && cursor != encode_cursor(position, keys)) return std::nullopt;
  return position;
}

/// The keys that one SCAN call examines: from the cursor to the end of the enclosing hash range.
class ScanWindow {
 public:
  ScanWindow(const machine::Query& state, u64 position, u64 count)
      : state_(state),
        keys_(state.records().keydir()),
        position_(position),
        keys_max_(2 * count + 16) {
    while (bits_ < kCoarseBits && keys_.size() >> bits_ > count) bits_ += 1;
    if ((position & kFineMask) != 0) bits_ = kCoarseBits + 1;
    collect();
  }

  void offer_to(KeyCollector& collector) const {
    for (const Candidate& candidate : candidates_) collector.offer(candidate.key);
  }
  [[nodiscard]] u64 end() const { return range().end(); }
  /// Whether hash collisions make the window much larger than COUNT.
  [[nodiscard]] bool exceeds_count() const { return candidates_.size() > keys_max_; }
  /// Narrows the range until it has fewer keys. Returns false if that is impossible.
  bool shrink() {
    const std::size_t before = candidates_.size();
    while (candidates_.size() == before && bits_ < kKeyPositionBits) {
      halve();
      if (bits_ == kCoarseBits + 1) collect();  // Reload the keys with full-precision positions.
    }
    return candidates_.size() < before;
  }

 private:
  struct Candidate {
    Bytes key;
    u64 position = 0;
  };

  [[nodiscard]] KeyRange range() const { return KeyRange::around(position_, bits_); }
  void halve() {
    bits_ += 1;
    std::erase_if(candidates_, [&](const Candidate& it) { return it.position >= end(); });
  }
  /// Loads the keys of the window. Narrows it beyond `kCoarseBits` only as a last resort, because
  /// release 0.3 rejects the resulting cursors.
  void collect() {
    while (bits_ < kKeyPositionBits &&
           keys_.is_crowded(range(), bits_ == kCoarseBits ? kKeysMax : keys_max_,
                            2 * machine::kReplyBytesMax)) {
      bits_ += 1;
    }
    // Charge the cost of walking one hash table.
    state_.spend(keys_.size() / keys_.tables() * kWorkPerKey);
    candidates_.clear();
    keys_.for_each_in_range(range(), [&](Bytes key, u64 position) {
      if (position >= position_) candidates_.push_back({.key = key, .position = position});
    });
    while (exceeds_count() && bits_ != kCoarseBits && bits_ < kKeyPositionBits) halve();
  }

  const machine::Query& state_;
  const bitcask::Keydir& keys_;
  u64 position_;
  u64 keys_max_;
  unsigned bits_ = 0;
  std::vector<Candidate> candidates_;
};

}  // namespace

void run_scan(const Call& call) {
  const bitcask::Keydir& keys = call.state.records().keydir();
  const auto position = decode_cursor(static_cast<u64>(call.command.operand(0)), keys);
  if (!position) return call.fail(kInvalidCursorText);
  const u64 count = std::min(static_cast<u64>(call.command.operand(1)), kScanCountMax);
  ScanWindow window{call.state, *position, count};
  while (true) {
    KeyCollector collector{call};
    window.offer_to(collector);
    if (collector.exceeds_limits()) {
      if (collector.is_too_slow() && !window.exceeds_count()) return collector.refuse();
      if (!window.shrink()) return collector.refuse();
      continue;
    }
    const u64 next = window.end();
    SNOWFLK_ASSERT(next > *position);  // Guarantees that every scan terminates.
    SNOWFLK_ASSERT(next <= kScanEnd);
    call.reply.array(2);
    call.reply.bulk(as_bytes(std::to_string(encode_cursor(next, keys))));
    return collector.write();
  }
}

void run_keys(const Call& call) {
  if (call.keys.size() > kKeysMax) {
    return call.fail("ERR KEYS is refused with more than " + std::to_string(kKeysMax) +
                     " keys: use SCAN");
  }
  KeyCollector collector{call};
  call.state.records().keydir().for_each([&](Bytes key, u64) { collector.offer(key); });
  collector.exceeds_limits() ? collector.refuse() : collector.write();
}

void run_randomkey(const Call& call) {
  if (call.keys.size() == 0) return call.reply.nil();
  const bitcask::Records& records = call.state.records();
  const u64 random_bits = mix64(call.state.nonce() ^ mix64(call.state.index().value));
  std::vector<Bytes> found;
  for (u64 table = random_bits >> 32; found.empty();) {
    table =
        records.keydir().for_each_in(table % records.keydir().tables_end(), [&](Bytes key, u64) {
          call.state.spend(kWorkPerKey + key.size());
          if (!records.deadlines().has_expired(key)) found.push_back(key);
        });
  }
  call.reply.bulk(found[random_bits % found.size()]);
}

}  // namespace snowflk::kv
