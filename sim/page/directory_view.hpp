// The files of one simulated node, with their unrepaired corruption, for the HTML report.
#pragma once

#include <vector>

#include "sim/base/record.hpp"
#include "sim/disk/disk_damage.hpp"
#include "sim/page/page_data.hpp"

namespace snowflk::sim {
struct Host;
}

namespace snowflk::sim::page {

/// The simulated disk lists all corruption that was ever injected. This class tracks which of it
/// the node has repaired.
class DirectoryView {
 public:
  /// Processes one of the node's events. Returns true if its files may have changed.
  bool observe(const Host& host, const StepRecord& record);
  std::vector<DisplayedFile> files(const Host& host);

 private:
  struct TrackedDamage {
    DiskDamage damage;
    u32 entry = 0;  // index of the corrupted log entry; 0 if unknown
    bool repaired = false;
  };

  bool mark_repaired(bitcask::FileId file);

  std::vector<TrackedDamage> tracked_damage_;
};

}  // namespace snowflk::sim::page
