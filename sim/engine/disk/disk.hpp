// A node's simulated disk: one directory of files, with latency, crash semantics and fault
// injection.
//
// Mutating operations are queued on two FIFO lanes, and each takes effect when its simulated
// latency has elapsed. Reads run independently of the lanes. A crash discards queued operations and
// may partially apply the one in flight on each lane.
//
// The model is deliberately pessimistic, so that a missing fsync shows up as data loss: directory
// entries are guaranteed durable only after SyncDirectory, and data only after Sync
// (sim/engine/disk/content.hpp). Every injected corruption is recorded, so checkers can tell
// whether a node's corruption report is justified. Files are copy-on-write to make copying a world
// cheap.
#pragma once

#include <algorithm>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/state.hpp"
#include "core/io/disk.hpp"
#include "sim/base/flat_map.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/base/time/slots.hpp"
#include "sim/engine/disk/content.hpp"
#include "sim/engine/disk/disk_damage.hpp"
#include "sim/engine/disk/sector_faults.hpp"

namespace snowflk::sim {

/// A queued or in-flight disk operation. It owns a copy of the data to write.
struct DiskTask {
  u64 sequence = 0;
  DiskActionKind action = DiskActionKind::write;
  bitcask::FileId file;
  bitcask::FileId to;  // rename: the new name; sync: the file of the receipt
  u64 offset = 0;      // write, and the receipt of a sync: the file offset
  u64 size = 0;        // create: the file size
  std::vector<std::byte> bytes;
  u64 done = 0;                   // write: bytes written so far
  u64 chunk_bytes_in_flight = 0;  // write: all remaining bytes, or fewer in a short write
  EventId cause;
  SNOWFLK_STATE(sequence, action, file, to, offset, size, bytes, done, chunk_bytes_in_flight,
                cause);
};

struct DiskCounters {
  u64 bytes_written = 0;
  u64 largest_write = 0;  // size in bytes of the largest write issued
  u64 writes = 0;
  u64 syncs = 0;
  u64 reads = 0;
  u64 write_errors = 0;
  u64 sync_errors = 0;
  u64 scripted_errors = 0;  // errors of any kind injected by a script
  u64 failed_unlinks = 0;   // those of them that left a file behind
  u64 read_errors = 0;
  u64 short_writes = 0;
  u64 short_reads = 0;
  u64 writebacks = 0;  // pages that became durable without a sync
  u64 no_space = 0;
  u64 sectors_at_risk = 0;  // sectors that were dirty at a power loss
  u64 bits_flipped = 0;
  u64 damaged_ranges = 0;
  u64 garbage = 0;                 // sectors garbled by a power loss
  u64 sector_faults_injected = 0;  // since the last `undo_transient_faults()`
  u64 bad_sector_reads = 0;        // reads that hit a bad sector
  u64 sector_fault_reads = 0;      // reads that hit any sector fault
  u64 lost_files = 0;              // files lost since the last `undo_transient_faults()`
  u64 wipes = 0;
  u64 ignored_syncs = 0;          // syncs that reported success and made nothing durable
  u64 unsynced_change_count = 0;  // unsynced changes at the last power loss with a scripted outcome
  SNOWFLK_STATE(bytes_written, largest_write, writes, syncs, reads, write_errors, sync_errors,
                scripted_errors, failed_unlinks, read_errors, short_writes, short_reads, writebacks,
                no_space, sectors_at_risk, bits_flipped, damaged_ranges, garbage,
                sector_faults_injected, bad_sector_reads, sector_fault_reads, lost_files, wipes,
                ignored_syncs, unsynced_change_count);
};

class Disk {
 public:
  Disk() = default;
  Disk(u64 seed, NodeId node, const DiskOptions& options);
  // Defined in disk.cpp because the generated code is large.
  Disk(const Disk& other);
  Disk(Disk&& other) noexcept;
  Disk& operator=(const Disk& other);
  Disk& operator=(Disk&& other) noexcept;
  ~Disk();

  // ---- For the node's driver ----------------------------------------------------------------

  /// Queues `op` and copies its data. Completion is signalled by an EventKind::disk_done event.
  void issue(const bitcask::DiskOp& op, Schedule& schedule, u32 incarnation, EventId cause);
  void issue(const bitcask::DiskRead& read, Schedule& schedule, u32 incarnation, EventId cause);
  /// Completes or fails the operation in flight on `lane` and starts the next one. If it is stalled
  /// or only partly written, reschedules its event and returns nullopt.
  /// REQUIRES: an operation is in flight on `lane`.
  std::optional<DiskOpFinished> finish(bitcask::Lane lane, Schedule& schedule, u32 incarnation);
  /// Returns true if finish() would complete the operation in flight, i.e. the disk is not stalled
  /// and this is not a short write.
  [[nodiscard]] bool would_complete_operation(bitcask::Lane lane, VirtualTime now) const;
  struct Read {
    bitcask::DiskRead read_request;
    /// Borrowed until the next read is issued. A short read has at least one byte.
    std::expected<Bytes, bitcask::DiskError> bytes;
  };
  Read finish_read(u64 slot);
  /// Discards a read of a process that has ended.
  void drop_read(u64 slot) {
    reads_.free_slot(slot);
    orphaned_read_count_ -= 1;
  }
  /// Reads synchronously and without read faults, for checkers. Returns the number of bytes read.
  u64 peek(bitcask::FileId file, u64 offset, MutableBytes out) const;
  [[nodiscard]] std::vector<std::byte> bytes_at(bitcask::FileId file, u64 offset, u64 length) const;
  /// The whole file as it was written, ignoring sector faults. Empty if it does not exist.
  [[nodiscard]] std::vector<std::byte> bytes_without_faults(bitcask::FileId file) const;
  [[nodiscard]] bool has(bitcask::FileId file) const { return cached_directory_.contains(file); }
  [[nodiscard]] bool has_durable_name(bitcask::FileId file) const {
    return durable_directory_.contains(file);
  }
  /// Returns true if a power loss could change the sector at `offset`.
  [[nodiscard]] bool is_unsynced(bitcask::FileId file, u64 offset) const;

  // ---- Crashes and starts -------------------------------------------------------------------

  /// Discards all pending operations; those in flight may be partially applied. A machine crash may
  /// also lose unsynced data.
  void crash(CrashKind kind, Unsynced unsynced);
  /// Selects, as a bitmask, the paused lanes (operation queues) whose first operation the next
  /// crash may partially apply. Has an effect only with DiskOptions::queued_counts_as_in_flight.
  void set_in_flight_lanes(u8 lanes) { in_flight_lanes_ = lanes; }
  /// Whether the running process awaits a read.
  [[nodiscard]] bool is_reading() const { return reads_.in_use() != orphaned_read_count_; }
  /// Bitmask of the lanes that had an operation in flight at the last crash.
  [[nodiscard]] u8 in_flight_at_crash() const { return lanes_in_flight_at_crash_; }
  /// The number of independent keep-or-lose decisions in a power loss now: one per unsynced
  /// directory change, in order, followed by those of each file (Content::choices).
  [[nodiscard]] u64 unsynced_change_count() const;
  /// Sets the outcome of the next crash with Unsynced::chosen: the n-th change counted by
  /// unsynced_change_count() survives if kept[n] is '1'.
  void set_crash_outcome(std::string_view kept) { chosen_crash_outcome_ = kept; }
  /// Draws an outcome for set_crash_outcome() in which each file keeps all of its unsynced data or
  /// none, and so does each kind of directory change. Independent draws would rarely give that.
  [[nodiscard]] std::string draw_all_or_nothing_outcome(Prng& prng) const;
  [[nodiscard]] const std::string& chosen() const { return chosen_crash_outcome_; }
  /// Lists the directory in FileId order, as a driver does at startup.
  void list(std::vector<bitcask::FoundFile>& files) const;

  // ---- Faults -------------------------------------------------------------------------------

  void stall_until(VirtualTime until) { stalled_until_ = until; }
  [[nodiscard]] VirtualTime stalled_until() const { return stalled_until_; }
  /// Delays all completions on `lane` until `until`. Reads and the other lane are unaffected.
  void stall_lane(bitcask::Lane lane, VirtualTime until) { lane_of(lane).stalled_until = until; }
  /// Delays the start of new reads until `until`. The lanes are unaffected.
  void stall_reads(VirtualTime until) { reads_stalled_until_ = until; }
  void set_full(bool full) { full_ = full; }
  [[nodiscard]] bool is_full() const { return full_; }
  /// Flips a random bit in durable data. Returns nullopt if there is no durable data or the chosen
  /// file is exempt.
  std::optional<DiskBitFlipped> rot(Prng& prng, bool skip_metadata = false);
  /// Injects a sector fault into a random log page that later writes prove durable, or into one of
  /// the last three such pages if `recent` is set. With `only_once`, a stale page affects only one
  /// read. Returns nullopt if there is no such page. Unless `recent` is set, a disk gets at most
  /// one misdirected read or write.
  std::optional<SectorFaultInjected> inject_sector_fault(SectorFaultKind kind, Prng& prng,
                                                         bool recent = false,
                                                         bool only_once = false);
  /// Makes the log's last page read as if it had never been written. Returns nullopt if no batch
  /// has been synced.
  std::optional<SectorFaultInjected> make_last_page_stale();
  [[nodiscard]] bool is_idle_since(VirtualTime since) const;
  /// Returns true if `file` is a segment and `offset` is beyond Content::provably_durable_pages().
  [[nodiscard]] bool is_in_segment_tail(bitcask::FileId file, u64 offset) const;
  /// Removes a random durable file. Returns nullopt if there is none, or if a file has already been
  /// lost. REQUIRES: the node is down.
  std::optional<FileLost> lose_file(Prng& prng);
  [[nodiscard]] bool has_lost_file() const { return !restorable_files_.empty(); }
  /// Picks a random byte range of a random file to corrupt. Returns nullopt if all files are empty.
  [[nodiscard]] std::optional<RangeDamaged> draw_range_to_damage(Prng& prng) const;
  /// Permanently corrupts `range`. Returns false if it does not exist. REQUIRES: the node is down.
  bool damage_range(const RangeDamaged& range);
  /// Returns true if `file` is LOG_END and may be the only evidence that a segment lost its tail.
  [[nodiscard]] bool is_only_proof_of_lost_tail(bitcask::FileId file) const;
  /// Permanently removes all files. Returns false if there are none. REQUIRES: the node is down.
  bool wipe();
  /// Restores all files from `copy`, an earlier copy of this disk. REQUIRES: the node is down.
  void roll_back(const Disk& copy);
  /// Clears all sector faults and restores lost files. Bit flips and wipes are permanent. Returns
  /// false if there was nothing to undo.
  bool undo_transient_faults();
  /// Returns true if a read has hit a sector fault since the last crash.
  [[nodiscard]] bool read_hit_sector_fault() const { return read_hit_sector_fault_; }
  /// From now on, syncs report success and make nothing durable.
  void set_ignores_syncs(bool ignored_syncs) { ignores_syncs_ = ignored_syncs; }
  [[nodiscard]] bool ignores_syncs() const { return ignores_syncs_; }
  void set_options(const DiskOptions& options) { options_ = options; }
  /// Reseeds the random streams so that a forked run diverges from here on (Prng::fork).
  void fork(u64 number) {
    for (Prng* random : {&latency_prng_, &error_prng_, &crash_prng_, &writeback_prng_}) {
      random->fork(number);
    }
  }
  [[nodiscard]] const DiskOptions& options() const { return options_; }

  // ---- Scripts ------------------------------------------------------------------------------

  /// Pauses or resumes `lane`. While it is held, only finish_held_operation() completes its
  /// operations.
  void hold(bitcask::Lane lane, bool held, Schedule& schedule, u32 incarnation);
  /// The next operation of a held lane. Null if there is none or it is already in flight.
  [[nodiscard]] const DiskTask* next_held_operation(bitcask::Lane lane) const;
  /// Makes the next event complete waiting(lane), or fail it with `error`. REQUIRES: waiting(lane).
  void finish_held_operation(bitcask::Lane lane, std::optional<bitcask::DiskError> error,
                             Schedule& schedule, u32 incarnation);
  [[nodiscard]] bool is_held() const { return lanes_[0].held || lanes_[1].held; }
  /// Pauses or resumes reads. While they are held, only finish_held_read() completes them.
  void hold_reads(bool held, Schedule& schedule);
  /// Makes the next event complete a held read of `file` at `offset`, or of any file if `file` is
  /// nullopt, skipping the `matches_to_skip` oldest matches. Returns false if there is no such
  /// read.
  bool finish_held_read(std::optional<bitcask::FileId> file, u64 offset, u64 matches_to_skip,
                        Schedule& schedule);
  /// The lane's pending operations, in order. Valid until the next non-const call.
  [[nodiscard]] std::span<const DiskTask> tasks(bitcask::Lane lane) const;

  /// Makes the next operation of this kind fail with an I/O error.
  void fail_next(DiskActionKind action) { scripted_failures_.push_back(action); }
  /// Makes the next read of `file` at `offset` fail, or the next read of any file if `file` is
  /// nullopt. If `bytes` is nonzero, causes a short read of at most that size instead.
  void fail_read(std::optional<bitcask::FileId> file, u64 offset, u64 bytes = 0) {
    scripted_read_failures_.push_back({.file = file, .offset = offset, .bytes = bytes});
  }
  /// Makes the next read and its retries at the same offset fail, `times` times in total.
  void fail_read_repeatedly(u64 times) {
    scripted_read_failures_.push_back(
        {.file = std::nullopt, .offset = 0, .bytes = 0, .times = times});
  }
  /// Cancels all scripted failures and lane stalls.
  void clear_scripted_faults() {
    for (LaneState& lane : lanes_) lane.stalled_until = {};
    scripted_failures_.clear();
    scripted_read_failures_.clear();
  }
  /// Accounts for a failed operation of a cosimulation, which has its own files.
  void note_external_failure(DiskActionKind action);
  [[nodiscard]] bool will_fail(DiskActionKind action) const {
    if (action == DiskActionKind::read && !scripted_read_failures_.empty()) return true;
    return std::ranges::find(scripted_failures_, action) != scripted_failures_.end();
  }
  /// Flips a bit in the durable byte at `offset`. Returns false if the byte does not exist.
  bool flip_bit_at(bitcask::FileId file, u64 offset);
  /// Makes `sectors` of the page at `offset` unreadable or stale. Returns nullopt if the page does
  /// not exist.
  std::optional<SectorFaultInjected> inject_sector_fault_at(SectorFaultKind kind,
                                                            bitcask::FileId file, u64 offset,
                                                            u8 sectors, bool once);
  /// Misdirects reads or the write of the page at `offset` to another page. Returns nullopt if
  /// either page does not exist.
  std::optional<SectorFaultInjected> misdirect(SectorFaultKind kind, bitcask::FileId file,
                                               u64 offset, bitcask::FileId other_file,
                                               u64 other_offset);
  /// Replays a recorded sector fault on this disk. Returns false if its page does not exist.
  bool replay_sector_fault(const SectorFaultInjected& recorded_fault);
  bool lose_file(bitcask::FileId file);

  /// Creates a durable file instantly. Used to preload a node's directory.
  void put(bitcask::FileId file, Bytes bytes);

  [[nodiscard]] const DiskCounters& counters() const { return counters_; }
  /// The injected corruption that is still present, oldest first. Lost files stay listed even after
  /// they have been restored.
  [[nodiscard]] std::vector<DiskDamage> damages() const;
  /// Returns true if the disk was ever corrupted, failed a read or silently skipped a sync.
  [[nodiscard]] bool has_had_data_fault() const {
    return fault_injected_ || counters_.read_errors + counters_.ignored_syncs != 0;
  }
  [[nodiscard]] u64 used_bytes() const;

 private:
  struct LaneState {
    std::vector<DiskTask> queue;  // FIFO; the front is in flight if `executing`
    std::vector<std::vector<std::byte>> spare_buffers;  // buffers of completed writes, for reuse
    bool executing = false;
    bool held = false;
    std::optional<bitcask::DiskError> scripted_error;  // scripted error for the front operation
    bool completed_by_script = false;  // a script completes the front operation, despite stalls
    VirtualTime stalled_until;
    SNOWFLK_STATE(queue, SNOWFLK_NOT_STATE(spare_buffers), executing, held, scripted_error,
                  completed_by_script, stalled_until);
  };
  struct PendingRead {
    bitcask::DiskRead read_request;
    std::vector<std::byte> bytes;
    SNOWFLK_STATE(read_request, bytes);
  };
  struct HeldRead {
    u64 slot = 0;
    u32 incarnation = 0;
    EventId cause;
    SNOWFLK_STATE(slot, incarnation, cause);
  };
  struct DirectoryChange {
    enum class Kind : u8 { link, rename, unlink } kind = Kind::link;
    bitcask::FileId name;
    bitcask::FileId to;
    u64 inode = 0;
    SNOWFLK_STATE(kind, name, to, inode);
  };
  using Directory = FlatMap<bitcask::FileId, u64>;  // name -> inode
  /// A file, copy-on-write between copies of a world. Most of a node's files never change again.
  struct Inode {
    std::shared_ptr<Content> content;
    // References from the cached and durable directories, unsynced changes and `restorable_files_`.
    u32 inode_ref_count = 0;
    SNOWFLK_STATE(content, inode_ref_count);
  };

  struct PageLocation {
    bitcask::FileId file;
    u64 inode = 0;
    u64 page = 0;
  };
  struct DamageRecord {
    DiskDamage damage;  // uses the file's name at injection time
    u64 inode = 0;      // 0 if not tied to an inode
    SNOWFLK_STATE(damage, inode);
  };
  struct FailingRead {
    std::optional<bitcask::FileId> file;  // nullopt matches any file
    u64 offset = 0;
    u64 bytes = 0;  // size of the short read, or 0 for an error
    u64 times = 1;
    SNOWFLK_STATE(file, offset, bytes, times);
    friend bool operator==(const FailingRead&, const FailingRead&) = default;
  };
  struct LostFile {
    bitcask::FileId file;
    u64 inode = 0;
    SNOWFLK_STATE(file, inode);
  };

  [[nodiscard]] LaneState& lane_of(bitcask::Lane lane) {
    return lanes_[static_cast<unsigned>(lane)];
  }
  void start(bitcask::Lane lane, Schedule& schedule, u32 incarnation);
  [[nodiscard]] ScheduledEvent done(const HeldRead& read, VirtualTime at) const;
  void schedule_front_task(bitcask::Lane lane, Schedule& schedule, u32 incarnation, VirtualTime at);
  Duration duration_of(const DiskTask& task);
  [[nodiscard]] bool is_stalled(const LaneState& lane, VirtualTime now) const {
    return !lane.completed_by_script && std::max(stalled_until_, lane.stalled_until) > now;
  }
  bool take_scripted_failure(DiskActionKind action);
  /// Consumes and returns the scripted failure for this read, if any.
  std::optional<FailingRead> take_scripted_read_fault(const bitcask::DiskRead& read);
  void draw_write_chunk(DiskTask& task);
  void write_part(DiskTask& task, u64 bytes);
  void pop_front_task(LaneState& lane);

  std::optional<bitcask::DiskError> execute(DiskTask& task);
  std::optional<bitcask::DiskError> create(const DiskTask& task);
  std::optional<bitcask::DiskError> write(DiskTask& task);
  std::optional<bitcask::DiskError> sync(DiskTask& task);
  void write_receipt(const DiskTask& task);
  void rename(const DiskTask& task);
  std::optional<bitcask::DiskError> unlink(const DiskTask& task);
  void fail(DiskTask& task);
  void write_random_prefix(DiskTask& task);
  void execute_partly(DiskTask& task);

  void apply(const DirectoryChange& change, Directory& directory);
  void set_directory_entry(Directory& directory, bitcask::FileId name, u64 inode);
  void stage_directory_change(const DirectoryChange& change);
  void sync_directory(std::size_t changes);
  void lose_power(Unsynced unsynced);
  void ref_inode(u64 inode);
  void unref_inode(u64 inode);
  /// Returns the inode's content for writing, copying it first if it is shared.
  static Content& mutable_content(Inode& inode);
  Content* find(bitcask::FileId file);
  [[nodiscard]] std::optional<PageLocation> random_provably_durable_page(Prng& prng,
                                                                         bool recent) const;
  [[nodiscard]] std::vector<std::byte> stale_bytes(bitcask::FileId file) const;
  [[nodiscard]] bool has_misdirected_page() const;
  void record_damage(DamageKind kind, bitcask::FileId file, u64 inode, u64 offset, u64 bytes);
  bool apply_sector_faults(bitcask::FileId file, u64 offset, MutableBytes bytes);

  DiskOptions options_;
  LaneState lanes_[bitcask::kLaneCount];
  Slots<PendingRead> reads_;
  bool reads_are_held_ = false;
  std::vector<HeldRead> held_reads_;  // oldest first
  u64 orphaned_read_count_ = 0;       // slots of `reads_` that belong to ended processes
  FlatMap<u64, Inode> inodes_;
  Directory cached_directory_;  // includes unsynced changes
  Directory durable_directory_;
  std::vector<DirectoryChange> unsynced_directory_changes_;
  u64 last_inode_ = 0;
  NodeId node_;
  VirtualTime stalled_until_;
  VirtualTime reads_stalled_until_;
  VirtualTime last_completion_at_;  // time of the last completed operation
  bool full_ = false;
  bool ignores_syncs_ = false;
  bool read_hit_sector_fault_ = false;
  bool fault_injected_ = false;
  std::string chosen_crash_outcome_;  // see `set_crash_outcome()`
  SectorFaults sector_faults_;
  std::vector<LostFile> restorable_files_;
  std::vector<DamageRecord> damage_records_;
  std::vector<DiskActionKind> scripted_failures_;
  std::vector<FailingRead> scripted_read_failures_;
  u8 in_flight_lanes_ = kAllLanes;  // see `set_in_flight_lanes()`
  u8 lanes_in_flight_at_crash_ = 0;
  Prng latency_prng_;
  Prng error_prng_;
  Prng crash_prng_;
  Prng writeback_prng_;
  DiskCounters counters_;
  SNOWFLK_STATE(options_, lanes_, reads_, reads_are_held_, held_reads_, inodes_, cached_directory_,
                durable_directory_, unsynced_directory_changes_, last_inode_, node_, stalled_until_,
                reads_stalled_until_, last_completion_at_, full_, ignores_syncs_,
                read_hit_sector_fault_, fault_injected_, chosen_crash_outcome_, sector_faults_,
                restorable_files_, damage_records_, scripted_failures_, scripted_read_failures_,
                in_flight_lanes_, lanes_in_flight_at_crash_, latency_prng_, error_prng_,
                crash_prng_, writeback_prng_, counters_, orphaned_read_count_);
};

}  // namespace snowflk::sim
