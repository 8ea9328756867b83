// Places of a disk where a read fails, or returns other bytes than were durably written there.
//
// A blemish stands for a sector that cannot be read, or for a read or a write that went to the
// wrong place. It covers the bytes and does not change them: once it is lifted or written over, no
// trace is left.
#pragma once

#include <vector>

#include "core/base/hash.hpp"
#include "core/base/state.hpp"
#include "sim/base/fault_words.hpp"
#include "sim/disk/content.hpp"

namespace snowflk::sim {

struct SectorFault {
  SectorFaultKind kind = SectorFaultKind::bad_sector;
  u64 inode = 0;
  u64 page = 0;
  u8 sectors = 0xff;  // of that page, a bit each
  bool once = false;  // gone after the first read that touches it
  PageBytes shows;    // what a read returns instead; unused for a bad sector
  SNOWFLK_STATE(kind, inode, page, sectors, once, shows);
};

class SectorFaults {
 public:
  [[nodiscard]] bool empty() const { return all_.empty(); }
  [[nodiscard]] std::size_t size() const { return all_.size(); }
  [[nodiscard]] bool any(SectorFaultKind kind) const;
  void add(SectorFault blemish) { all_.push_back(std::move(blemish)); }
  struct Shown {
    bool met = false;      // the read touched a blemish
    bool readable = true;  // else an I/O error
  };
  /// `out` holds the bytes at `offset`. Changes them to what a read returns.
  Shown show(u64 inode, u64 offset, MutableBytes out);
  /// A write of these bytes removes the blemishes of all sectors that it touches.
  void written(u64 inode, u64 offset, u64 size);
  void clear() { all_.clear(); }

 private:
  std::vector<SectorFault> all_;
  SNOWFLK_STATE(all_);
};

}  // namespace snowflk::sim
