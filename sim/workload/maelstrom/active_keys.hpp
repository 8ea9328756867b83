// The keys of kafka and the transactions. As in Jepsen, each active key is twice as likely as the
// one before it, and is replaced by a new one after a number of writes.
#pragma once

#include <bit>

#include "sim/workload/maelstrom/spec.hpp"

namespace snowflk::sim::maelstrom {

class ActiveKeys {
 public:
  struct Write {
    u64 key = 0;
    u64 value = 0;  // counts from 1 for each key
  };

  explicit ActiveKeys(const WorkloadSettings& settings)
      : writes_max_(settings.max_writes_per_key), next_key_(settings.key_count) {
    for (u64 key = 0; key < settings.key_count; ++key) last_writes_.push_back({.key = key});
  }

  u64 draw_key(Prng& prng) { return draw(prng).key; }
  Write draw_write(Prng& prng) {
    Write& last = draw(prng);
    if (last.value == writes_max_) last = {.key = next_key_++};
    last.value += 1;
    return last;
  }

 private:
  Write& draw(Prng& prng) {
    const auto from_end = static_cast<std::size_t>(std::countr_zero(prng.next()));
    return last_writes_[last_writes_.size() - 1 - from_end % last_writes_.size()];
  }

  u64 writes_max_;
  u64 next_key_;
  std::vector<Write> last_writes_;
};

}  // namespace snowflk::sim::maelstrom
