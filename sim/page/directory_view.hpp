// The files of one simulated node as the page shows them, with the damage that is not mended yet.
#pragma once

#include <vector>

#include "sim/base/record.hpp"
#include "sim/disk/disk_damage.hpp"
#include "sim/page/page_data.hpp"

namespace snowflk::sim {
struct Host;
}

namespace snowflk::sim::page {

/// A disk remembers all damage for good. This follows what the node does about it.
class DirectoryView {
 public:
  /// Takes an event of the node. Returns whether its files may have changed.
  bool observe(const Host& host, const StepRecord& record);
  std::vector<FileSeen> files(const Host& host);

 private:
  struct Known {
    DiskDamage damage;
    u32 entry = 0;  // that it has hit; 0: none is known
    bool mended = false;
  };

  bool mend(bitcask::FileId file);

  std::vector<Known> known_;
};

}  // namespace snowflk::sim::page
