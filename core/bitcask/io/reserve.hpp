// Keeps room on the disk for the time when it is full: for deletions, snapshots and merges.
//
// The room is an unused file, RESERVE.<its size>. When the disk refuses another file, this one is
// emptied, and the disk counts as full. It stays full until the file and a quarter more fit again.
// The empty file keeps its name, so a node that restarts knows how much to reserve. A short file
// does not prove that the disk is full, though: a power cut can lose the length of a new file.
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

  /// The size of the reserve; 0: there is none yet.
  [[nodiscard]] u64 bytes() const { return bytes_; }
  [[nodiscard]] bool is_released() const { return released_; }
  /// Whether the file was short at startup, and the disk has neither refused nor restored it since.
  [[nodiscard]] bool is_unverified() const { return unverified_; }
  /// Empties the reserve, so that later operations can use its room. False: there is none to empty.
  bool release(Output out);
  /// Creates or grows the reserve, if a try is due. Returns whether a released reserve has just
  /// failed to fit.
  bool go_on(Instant now, Output out);
  [[nodiscard]] Instant deadline() const { return step_ == Step::waiting ? retry_at_ : kNever; }

  /// Probes the free space, to notice early that the disk is filling up. It does so only if
  /// `wanted`, and again whenever `used`, the directory's bytes, has changed by the size of the
  /// reserve.
  void look_ahead(Instant now, bool wanted, u64 used, Output out);
  /// Whether such a probe has found less room than four reserves, within the last second.
  [[nodiscard]] bool is_tight() const { return look_.tight; }

  void on_done(u64 up_to, Output out);
  /// Whether that operation of the background lane was issued here. If so, its failure is harmless.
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
  bool unverified_ = false;
  Instant retry_at_;
  u64 waits_for_ = 0;
  std::vector<u64> operations_;  // under way
  std::vector<FileId> stale_;    // other reserves
  Look look_;
  SNOWFLK_STATE(step_, wanted_, bytes_, tried_, released_, unverified_, retry_at_, waits_for_,
                operations_, stale_, look_);
};

}  // namespace snowflk::bitcask
