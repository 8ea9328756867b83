#include "sim/engine/disk/sector_faults.hpp"

#include <algorithm>

namespace snowflk::sim {
namespace {

/// Calls visit(sector, from, to) for each faulty sector that overlaps [offset, end), where [from,
/// to) is the overlap.
template <class Visit>
void for_each_overlapping_sector(const SectorFault& fault, u64 offset, u64 end, Visit visit) {
  for (unsigned sector = 0; sector < kSectorsPerPage; ++sector) {
    if ((fault.sectors >> sector & 1) == 0) continue;
    const u64 first = fault.page * kPageBytes + sector * kSectorBytes;
    const u64 from = std::max(first, offset);
    const u64 to = std::min(first + kSectorBytes, end);
    if (from < to) visit(sector, from, to);
  }
}

}  // namespace

bool SectorFaults::any(SectorFaultKind kind) const {
  return std::ranges::any_of(active_sector_faults_,
                             [&](const SectorFault& one) { return one.kind == kind; });
}

SectorFaults::ReadOutcome SectorFaults::apply_to_read(u64 inode, u64 offset, MutableBytes out) {
  ReadOutcome outcome;
  std::erase_if(active_sector_faults_, [&](const SectorFault& fault) {
    if (fault.inode != inode) return false;
    bool hit_fault = false;
    for_each_overlapping_sector(
        fault, offset, offset + out.size(), [&](unsigned, u64 from, u64 to) {
          hit_fault = true;
          if (fault.kind == SectorFaultKind::bad_sector) {
            outcome.readable = false;
          } else {
            fault.substituted_page.read(from % kPageBytes, out.subspan(from - offset, to - from));
          }
        });
    outcome.hit_fault |= hit_fault;
    return hit_fault && fault.once;
  });
  return outcome;
}

void SectorFaults::clear_overwritten(u64 inode, u64 offset, u64 size) {
  std::erase_if(active_sector_faults_, [&](SectorFault& fault) {
    if (fault.inode != inode) return false;
    u8 overwritten = 0;
    for_each_overlapping_sector(fault, offset, offset + size, [&](unsigned sector, u64, u64) {
      overwritten = static_cast<u8>(overwritten | 1U << sector);
    });
    fault.sectors = static_cast<u8>(fault.sectors & ~overwritten);
    return fault.sectors == 0;
  });
}

}  // namespace snowflk::sim
