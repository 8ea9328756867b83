// Keeps room on the disk for the time when it is full: for deletions, snapshots and merges.
//
// The room is an unused file, RESERVE.<its size>. When the disk refuses another file, this one is
// emptied, and the disk counts as full. It does so until the file fits again, with a quarter more.
// The empty file keeps its name, so a node that restarts knows all that.
//
// The core cannot ask how much room there is. It creates RESERVE.0 to find out, and removes it.
#pragma once

#include <span>
#include <vector>

#include "core/bitcask/io/output.hpp"

namespace snowflk::bitcask {

/// A copyable value.
class Reserve {
 public:
  static constexpr FileId kProbe{FileKind::reserve, 0};

  /// The reserve is as large as a segment, and at least 1 MiB. On a small disk it takes at most a
  /// quarter of the free space. Without this call there is no reserve, and the disk is never full.
  void open(std::span<const FoundFile> files, u64 segment_bytes);

  /// 0: there is none yet.
  [[nodiscard]] u64 bytes() const { return bytes_; }
  [[nodiscard]] bool is_released() const { return released_; }
  /// Gives the room to the operations that follow. False: there is none to give.
  bool release(Output out);
  /// Tries to take room, if that is due. Returns whether a released reserve has just failed to fit.
  bool go_on(Instant now, Output out);
  [[nodiscard]] Instant deadline() const { return step_ == Step::waiting ? retry_at_ : kNever; }

  /// Finds out early that the disk gets full. `wanted`: somebody needs to know. `used`: the bytes
  /// of the directory. It looks again when they have changed by a reserve.
  void look_ahead(Instant now, bool wanted, u64 used, Output out);
  /// Whether such a look has found less room than four reserves, within the last second.
  [[nodiscard]] bool is_tight() const { return look_.tight; }

  void on_done(u64 up_to, Output out);
  /// Whether that operation of the background lane was issued here. No such failure matters.
  bool on_refused(u64 sequence);

 private:
  enum class Step : u8 { idle, waiting, probing, taking, refused };
  struct Look {
    u64 operation = 0;
    u64 used = 0;  // 0: there was no look
    Instant until{};
    bool tight = false;
    SNOWFLK_STATE(operation, used, until, tight);
  };
  u64 try_room(u64 bytes, Output out);
  u64 issue(const DiskAction& action, Output out);
  void wait(Instant until);
  void probe(Output out);

  Step step_ = Step::idle;
  u64 wanted_ = 0;
  u64 bytes_ = 0;
  u64 tried_ = 0;  // the size that is being tried
  bool released_ = false;
  Instant retry_at_;
  u64 waits_for_ = 0;
  std::vector<u64> operations_;  // under way
  std::vector<FileId> stale_;    // other reserves
  Look look_;
  SNOWFLK_STATE(step_, wanted_, bytes_, tried_, released_, retry_at_, waits_for_, operations_,
                stale_, look_);
};

}  // namespace snowflk::bitcask
