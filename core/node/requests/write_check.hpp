// Reads the values that a write needs before the write is logged.
//
// A node without peers cannot repair a value. If it logged a write that needs a damaged one, it
// could not carry out its own log. The values of one write are read at a time, while the requests
// wait in their order.
#pragma once

#include <span>
#include <vector>

#include "core/base/state.hpp"
#include "core/node/apply/fetch.hpp"

namespace snowflk::node {

/// A copyable value.
class WriteCheck {
 public:
  enum class Verdict : u8 { reading, intact, damaged, unreadable };

  /// What is known of the values at `places`. Begins to read them, unless it has already.
  Verdict of(std::span<const bitcask::RecordLocation> places, const bitcask::Store& store,
             bitcask::Output out);
  /// Takes the result of a disk read. Returns not_mine for a read that belongs to another part.
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Records& records,
                              bitcask::Output out);
  /// The place of the rot. REQUIRES: on_read returned rot.
  [[nodiscard]] const bitcask::RecordLocation& rotten() const { return fetch_.rotten(); }

  /// Whether it has a verdict, or reads for one.
  [[nodiscard]] bool active() const { return !places_.empty(); }
  [[nodiscard]] bool reads_several() const { return active() && fetch_.reads_several(); }
  /// REQUIRES: the verdict is `damaged`.
  [[nodiscard]] bitcask::RecordLocation damaged() const { return damaged_; }
  /// No request waits any more. The next one gets a verdict of its own.
  void end() { places_.clear(); }

 private:
  std::vector<bitcask::RecordLocation> places_;  // ascending
  bitcask::RecordLocation damaged_;
  Verdict verdict_ = Verdict::reading;
  Fetch fetch_;
  SNOWFLK_STATE(places_, damaged_, verdict_, fetch_);
};

}  // namespace snowflk::node
