// Reserves disk space so that deletes, snapshots and merges can proceed when the disk is full.
//
// The reserve is a ballast file, RESERVE.<size>. When creating another file fails for lack of
// space, the ballast is truncated, and the disk is considered full until 1.25 times its size is
// free again. The empty file keeps its name, so a restarted node knows how much to reserve. A short
// file does not prove that the disk is full, though: a power failure can lose a new file's length.
//
// The core cannot query free space, so it probes by creating and removing RESERVE.0.
#pragma once

#include <span>
#include <vector>

#include "core/bitcask/io/output.hpp"

namespace snowflk::bitcask {

class Reserve {
 public:
  static constexpr FileId kSpaceProbeFile{FileKind::reserve, 0};

  /// The reserve is as large as a segment, and at least 1 MiB. On a small disk it takes at most a
  /// quarter of the free space. Without this call there is no reserve, and the disk is never full.
  void open(std::span<const FoundFile> files, u64 segment_bytes);

  /// The size of the reserve; 0: there is none yet.
  [[nodiscard]] u64 bytes() const { return bytes_; }
  [[nodiscard]] bool is_released() const { return released_; }
  /// Whether the file was short at startup, and it is not yet known whether the disk is really
  /// full.
  [[nodiscard]] bool is_disk_full_unconfirmed() const { return disk_full_unconfirmed_; }
  /// Truncates the reserve to free its space, and removes leftover reserve files. Returns false if
  /// there is no reserve to release.
  bool release(Output out);
  /// Creates or grows the reserve if an attempt is due. Returns true if an attempt to restore a
  /// released reserve has just failed.
  bool make_progress(Instant now, Output out);
  [[nodiscard]] Instant deadline() const {
    if (step_ == ReservePhase::no_space) return Instant{0};
    return step_ == ReservePhase::waiting ? retry_at_ : kNever;
  }

  /// Probes the free space, to notice early that the disk is filling up.
  void start_space_probe(Instant now, u64 directory_bytes_used, Output out);
  /// Whether to probe again: `directory_bytes_used` has changed by the size of the reserve.
  [[nodiscard]] bool is_space_probe_due(u64 directory_bytes_used) const;
  /// Forgets after a second that space was low.
  void expire_space_probe(Instant now);
  /// Whether a probe in the last second found less free space than four times the reserve.
  [[nodiscard]] bool is_space_low() const { return last_space_probe_.found_space_low; }

  void on_done(u64 up_to, Output out);
  /// Handles a failed background operation. Returns true if this object issued it, in which case
  /// the failure is harmless.
  bool on_disk_error(u64 sequence);

 private:
  enum class ReservePhase : u8 { idle, waiting, probing, allocating, no_space };
  struct FreeSpaceProbe {
    u64 operation = 0;
    u64 directory_bytes_used = 0;  // directory size at the last probe; 0 if none
    Instant expires_at{};
    bool found_space_low = false;  // the probe failed, so free space is low
    SNOWFLK_STATE(operation, directory_bytes_used, expires_at, found_space_low);
  };
  u64 probe_free_space(u64 bytes, Output out);
  u64 issue(const DiskAction& action, Output out);
  void schedule_attempt(Instant retry_at);
  void probe(Output out);
  void remove_stale_files(Output out);

  ReservePhase step_ = ReservePhase::idle;
  u64 target_reserve_bytes_ = 0;
  u64 bytes_ = 0;
  u64 attempted_reserve_bytes_ = 0;  // reserve size of the current attempt
  bool released_ = false;
  bool disk_full_unconfirmed_ = false;
  Instant retry_at_;
  u64 awaited_disk_operation_ = 0;
  std::vector<u64> operations_;              // sequence numbers in flight
  std::vector<FileId> stale_reserve_files_;  // leftover reserve files to remove
  FreeSpaceProbe last_space_probe_;          // the latest probe of start_space_probe()
  SNOWFLK_STATE(step_, target_reserve_bytes_, bytes_, attempted_reserve_bytes_, released_,
                disk_full_unconfirmed_, retry_at_, awaited_disk_operation_, operations_,
                stale_reserve_files_, last_space_probe_);
};

}  // namespace snowflk::bitcask
