// Verifies that the values a write depends on are readable before the write is proposed.
//
// A single node cannot repair a corrupt value. If it logged a write that needs one, it could not
// apply its own log. One write is checked at a time, while later requests wait in order.
#pragma once

#include <span>
#include <vector>

#include "core/base/state.hpp"
#include "core/node/apply/value_loader.hpp"

namespace snowflk::node {

class WriteCheck {
 public:
  enum class Verdict : u8 { reading, intact, damaged, unreadable };

  /// Returns the status of the values at `locations`, and starts reading them if necessary.
  Verdict of(std::span<const bitcask::RecordLocation> locations, const bitcask::Store& store,
             bitcask::Output out);
  /// Handles a completed disk read. Returns `not_mine` if another component issued it.
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Records& records,
                              bitcask::Output out);
  /// The location of the corrupt record. REQUIRES: on_read() reported corruption.
  [[nodiscard]] const bitcask::RecordLocation& corrupt_location() const {
    return fetch_.corrupt_location();
  }

  /// Whether a check is in progress or its result is cached.
  [[nodiscard]] bool active() const { return !places_.empty(); }
  [[nodiscard]] bool has_multiple_reads_pending() const {
    return active() && fetch_.has_multiple_reads_pending();
  }
  /// The location of the corrupt value. REQUIRES: the verdict is `damaged`.
  [[nodiscard]] bitcask::RecordLocation damaged() const { return damaged_; }
  /// Discards the cached result. Called when no request is waiting.
  void end() { places_.clear(); }

 private:
  std::vector<bitcask::RecordLocation> places_;  // sorted
  bitcask::RecordLocation damaged_;
  Verdict verdict_ = Verdict::reading;
  ValueLoader fetch_;
  SNOWFLK_STATE(places_, damaged_, verdict_, fetch_);
};

}  // namespace snowflk::node
