// The contents of a simulated file: what its page cache holds, and what its disk holds.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/prng.hpp"
#include "sim/host/supervisor/base/real_file.hpp"

namespace snowflk::supervisor {

struct ByteRange {
  u64 begin = 0;
  u64 end = 0;
};

/// Decides what survives one power cut.
struct Survival {
  Prng& prng;
  u32 percent = 0;
  bool is_strict = false;  // POSIX instead of ext4

  bool keeps() { return prng.below(100) < percent; }
};

class FileData {
 public:
  explicit FileData(const std::string& name);

  /// The page cache is a memory file, so that processes can map it.
  [[nodiscard]] const RealFile& cache() const { return cache_; }
  [[nodiscard]] u64 size() const { return size_; }
  [[nodiscard]] u64 allocated_size() const { return std::max(size_, reserved_bytes_); }
  [[nodiscard]] u64 stored_bytes() const;
  [[nodiscard]] bool has_unsynced_data() const { return !unsynced_.empty(); }
  [[nodiscard]] bool has_abandoned_data() const { return !abandoned_.empty(); }
  /// Whether a write up to `end` needs more space on the disk.
  [[nodiscard]] bool needs_space(u64 end) const;
  /// The parts of the file that are not holes.
  [[nodiscard]] std::vector<ByteRange> extents() const;

  void write(u64 offset, std::string_view bytes);
  void write_zeros(ByteRange range);
  void reserve(u64 end) { reserved_bytes_ = std::max(reserved_bytes_, end); }
  /// Changes only the page cache. commit_size() makes the change durable.
  void resize(u64 size);
  void commit_size(u64 size, bool is_shrinking);
  /// From now on, any page may change without a call.
  void note_writable_mapping() { is_mapped_ = true; }

  void sync();
  /// Like Linux after a failed sync: the data stays readable, but no later sync writes it.
  void abandon_unsynced_data();
  /// Replaces the contents by those of the disk after a power cut. Returns what was lost.
  /// REQUIRES: no process maps the file.
  std::vector<ByteRange> cut_power(Survival& survival);

 private:
  using Ranges = std::map<u64, u64>;  // disjoint; the end of each, by its beginning

  void find_mapped_writes();
  void make_durable(ByteRange range);
  u64 draw_surviving_size(Survival& survival) const;

  RealFile cache_;
  u64 size_ = 0;
  u64 reserved_bytes_ = 0;
  std::map<u64, std::string> durable_pages_;  // by offset; the others are zero
  u64 durable_size_ = 0;
  Ranges unsynced_;
  Ranges abandoned_;
  std::vector<u64> unsynced_sizes_;  // the size after each unsynced append
  bool is_mapped_ = false;
  bool was_resized_ = false;  // since the last sync
};

}  // namespace snowflk::supervisor
