// Sector faults: locations where a read fails or returns data other than what was written.
//
// They model bad sectors, stale reads, and misdirected reads and writes. A fault is an overlay that
// leaves the underlying data intact, so it disappears once it is cleared or overwritten.
#pragma once

#include <vector>

#include "core/base/hash.hpp"
#include "core/base/state.hpp"
#include "sim/base/fault_kinds.hpp"
#include "sim/engine/disk/content.hpp"

namespace snowflk::sim {

struct SectorFault {
  SectorFaultKind kind = SectorFaultKind::bad_sector;
  u64 inode = 0;
  u64 page = 0;
  u8 sectors = 0xff;           // bitmask of the page's affected sectors
  bool once = false;           // cleared by the first read that hits it
  PageBytes substituted_page;  // what a read returns instead; unused for a bad sector
  SNOWFLK_STATE(kind, inode, page, sectors, once, substituted_page);
};

class SectorFaults {
 public:
  [[nodiscard]] bool empty() const { return active_sector_faults_.empty(); }
  [[nodiscard]] std::size_t size() const { return active_sector_faults_.size(); }
  [[nodiscard]] bool any(SectorFaultKind kind) const;
  void add(SectorFault fault) { active_sector_faults_.push_back(std::move(fault)); }
  struct ReadOutcome {
    bool hit_fault = false;  // the read overlapped a sector fault
    bool readable = true;    // false if the read fails with an I/O error
  };
  /// Applies the faults to `out`, which holds the intact data read from `offset`.
  ReadOutcome apply_to_read(u64 inode, u64 offset, MutableBytes out);
  /// Clears the faults of every sector that this write touches.
  void clear_overwritten(u64 inode, u64 offset, u64 size);
  void clear() { active_sector_faults_.clear(); }

 private:
  std::vector<SectorFault> active_sector_faults_;
  SNOWFLK_STATE(active_sector_faults_);
};

}  // namespace snowflk::sim
