// Counts the live and the dead bytes of a node, by walking its keydir in short steps.
#pragma once

#include <map>

#include "core/node/node.hpp"

namespace snowflk::real {

struct DiskSpaceUsage {
  u64 live = 0;  // bytes of records that hold current values
  u64 dead = 0;  // bytes that a merge could reclaim
};

class LiveBytesScanner {
 public:
  /// Continues the scan for about 100 microseconds. Starts no new scan if the store is unchanged.
  void continue_scan(const node::Node& node);
  /// The result of the last complete scan.
  [[nodiscard]] DiskSpaceUsage usage() const { return usage_; }

 private:
  void finish(const bitcask::Manifest& manifest);

  /// The applied index and the manifest generation when the scan started.
  std::pair<LogIndex, u64> scan_start_position_{};
  u64 first_new_file_number_ = 0;  // files numbered from here were created during the scan
  std::size_t next_keydir_table_ = 0;
  std::map<u64, u64> live_bytes_by_file_;  // live bytes by file number
  DiskSpaceUsage usage_;
};

}  // namespace snowflk::real
