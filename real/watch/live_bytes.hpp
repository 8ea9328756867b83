// Counts the live and the dead bytes of a node, by walking its keydir in short steps.
#pragma once

#include <map>

#include "core/node/node.hpp"

namespace snowflk::real {

struct SpaceUse {
  u64 live = 0;  // bytes of records that hold current values
  u64 dead = 0;  // bytes that a merge could reclaim
};

class LiveBytes {
 public:
  /// Continues the scan for about 100 microseconds. Starts no new scan if the store is unchanged.
  void walk(const node::Node& node);
  /// The result of the last complete scan.
  [[nodiscard]] SpaceUse use() const { return use_; }

 private:
  void finish(const bitcask::Manifest& manifest);

  std::pair<LogIndex, u64>
      scan_started_at_{};  // applied index and manifest generation at scan start
  u64 next_file_ = 0;      // files numbered from here were created during the scan
  std::size_t table_ = 0;
  std::map<u64, u64> live_;  // live bytes by file number
  SpaceUse use_;
};

}  // namespace snowflk::real
