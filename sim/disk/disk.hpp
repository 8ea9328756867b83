// One node's disk: a directory of files, two lanes of operations, reads, and their faults.
//
// Knows what is durable and what a crash leaves. Operations of a lane take effect one after
// another, each when its time is over. A crash may come between any two, and may leave a part of
// the one in execution. Names are durable only after SyncDirectory, data only after Sync
// (sim/disk/content.hpp).
#pragma once

#include <algorithm>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/format/log_end.hpp"
#include "core/bitcask/io/disk.hpp"
#include "sim/base/flat_map.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/base/time/slots.hpp"
#include "sim/disk/content.hpp"
#include "sim/disk/disk_damage.hpp"
#include "sim/disk/sector_faults.hpp"

namespace snowflk::sim {

/// An operation that was issued and is not done. The disk keeps a copy of its bytes.
struct DiskTask {
  u64 sequence = 0;
  DiskActionKind action = DiskActionKind::write;
  bitcask::FileId file;
  bitcask::FileId to;  // of a rename
  u64 offset = 0;      // of a write
  u64 size = 0;        // of a create
  std::vector<std::byte> bytes;
  u64 done = 0;       // of a write: how many of its bytes are in the file
  u64 this_time = 0;  // of a write: how many more bytes the current call writes
  EventId cause;
  SNOWFLK_STATE(sequence, action, file, to, offset, size, bytes, done, this_time, cause);
};

struct DiskCounters {
  u64 bytes_written = 0;
  u64 largest_write = 0;  // in bytes, of those that were issued
  u64 writes = 0;
  u64 syncs = 0;
  u64 reads = 0;
  u64 write_errors = 0;
  u64 sync_errors = 0;
  u64 ordered_errors = 0;  // of all kinds, ordered by a script
  u64 read_errors = 0;
  u64 short_writes = 0;
  u64 short_reads = 0;
  u64 writebacks = 0;  // pages that were on the platter before any sync
  u64 no_space = 0;
  u64 sectors_at_risk = 0;  // dirty sectors that power cuts found
  u64 rotted = 0;
  u64 damaged_ranges = 0;
  u64 garbage = 0;           // sectors that a power cut left neither old nor new
  u64 blemishes = 0;         // since the last lift_faults()
  u64 bad_sector_reads = 0;  // reads that met a bad sector
  u64 blemished_reads = 0;   // reads that met any blemish
  u64 lost_files = 0;        // since the last lift_faults()
  u64 wipes = 0;
  u64 lies = 0;     // syncs that reported success and made nothing durable
  u64 choices = 0;  // Disk::choices() at the last power cut with Unsynced::chosen
  SNOWFLK_STATE(bytes_written, largest_write, writes, syncs, reads, write_errors, sync_errors,
                ordered_errors, read_errors, short_writes, short_reads, writebacks, no_space,
                sectors_at_risk, rotted, damaged_ranges, garbage, blemishes, bad_sector_reads,
                blemished_reads, lost_files, wipes, lies, choices);
};

class Disk {
 public:
  Disk() = default;
  Disk(u64 seed, NodeId node, const DiskOptions& options);
  // These are large, so they are compiled only in disk.cpp.
  Disk(const Disk& other);
  Disk(Disk&& other) noexcept;
  Disk& operator=(const Disk& other);
  Disk& operator=(Disk&& other) noexcept;
  ~Disk();

  // ---- For the node's driver ----------------------------------------------------------------

  /// Takes over `op` and copies its bytes. It comes back as EventKind::disk_done.
  void issue(const bitcask::DiskOp& op, Schedule& schedule, u32 incarnation, EventId cause);
  void issue(const bitcask::DiskRead& read, Schedule& schedule, u32 incarnation, EventId cause);
  /// Completes or refuses the task in execution on `lane`, and starts the next one. Returns nothing
  /// if the task is not done yet; its event then comes again. REQUIRES: a task is in execution.
  std::optional<DiskOpFinished> finish(bitcask::Lane lane, Schedule& schedule, u32 incarnation);
  /// Whether finish() would end the task in execution: the disk does not stall, and no part of a
  /// write is left for another call.
  [[nodiscard]] bool would_finish(bitcask::Lane lane, VirtualTime now) const;
  struct Read {
    bitcask::DiskRead asked;
    /// Borrowed until the next read is issued. A short read has at least one byte.
    std::expected<Bytes, bitcask::DiskError> bytes;
  };
  Read finish_read(u64 slot);
  void drop_read(u64 slot) { reads_.give_back(slot); }
  /// For checks: what a read without faults would return now. Returns how many bytes.
  u64 peek(bitcask::FileId file, u64 offset, MutableBytes out) const;
  [[nodiscard]] std::vector<std::byte> bytes_at(bitcask::FileId file, u64 offset, u64 length) const;
  [[nodiscard]] std::vector<std::byte> bytes_at(const bitcask::RecordLocation& place) const {
    return bytes_at(bitcask::data_file(place.segment), place.offset, place.length);
  }
  [[nodiscard]] bool has(bitcask::FileId file) const { return names_.contains(file); }
  /// For checks: whether a power cut may change the sector at `offset`.
  [[nodiscard]] bool is_unsynced(bitcask::FileId file, u64 offset) const;

  // ---- Crashes and starts -------------------------------------------------------------------

  /// Forgets the operations that are not done; a part of the one in execution may have happened. A
  /// machine crash may lose what was not synced.
  void crash(CrashKind kind, Unsynced unsynced);
  /// For the next crash: the lanes, as bits, whose held operation counts as in execution. Only with
  /// DiskOptions::waiting_is_under_way.
  void leave_under_way(u8 lanes) { begun_ = lanes; }
  [[nodiscard]] bool is_reading() const { return reads_.in_use() != 0 || !held_reads_.empty(); }
  /// The lanes, as bits, that had an operation in execution at the last crash.
  [[nodiscard]] u8 under_way_at_crash() const { return under_way_at_crash_; }
  /// How many choices between old and new a power cut has now: one for each unsynced change of a
  /// name, in order, and then those of each file (Content::choices).
  [[nodiscard]] u64 choices() const;
  /// For the next crash with Unsynced::chosen: the n-th choice is new if `kept` has a '1' there,
  /// else old.
  void choose(std::string_view kept) { chosen_ = kept; }
  [[nodiscard]] const std::string& chosen() const { return chosen_; }
  /// The files that a driver finds at start, in the order of FileId.
  void list(std::vector<bitcask::FoundFile>& files) const;

  // ---- Faults -------------------------------------------------------------------------------

  void stall_until(VirtualTime until) { stalled_until_ = until; }
  [[nodiscard]] VirtualTime stalled_until() const { return stalled_until_; }
  /// No operation of this lane ends before `until`; the other lane and reads go on.
  void stall_lane(bitcask::Lane lane, VirtualTime until) { lane_of(lane).stalled_until = until; }
  /// Reads that are issued before `until` begin only then; both lanes go on.
  void stall_reads(VirtualTime until) { reads_stalled_until_ = until; }
  void set_full(bool full) { full_ = full; }
  [[nodiscard]] bool is_full() const { return full_; }
  /// Flips a drawn bit of a durable byte. Nothing: no byte is durable, or the drawn one is spared.
  std::optional<DiskRotted> rot(Prng& prng, bool spares_metadata = false);
  /// Puts a blemish on a drawn settled page of a segment; with `recent`, on one of the last three.
  /// Nothing: there is no such page, or a second page would be misdirected without `recent`.
  /// `only_once`: a stale page is stale for one read only.
  std::optional<DiskBlemished> blemish(SectorFaultKind kind, Prng& prng, bool recent = false,
                                       bool only_once = false);
  /// Makes the last page of the log read as before its write. Nothing: there is no batch.
  std::optional<DiskBlemished> stale_last();
  [[nodiscard]] bool is_idle_since(VirtualTime since) const;
  /// Whether this byte is in a segment, after its settled pages.
  [[nodiscard]] bool is_unsettled(bitcask::FileId file, u64 offset) const;
  /// Makes a drawn sector of the metadata unreadable. Nothing: there is no metadata.
  std::optional<DiskBlemished> bad_meta_sector(Prng& prng);
  /// Removes a drawn durable file from the directory. Nothing: there is none, or one is lost
  /// already. REQUIRES: no process runs on this disk.
  std::optional<FileLost> lose_file(Prng& prng);
  /// The same for a file with the ids of the members' directories.
  std::optional<FileLost> lose_ids(Prng& prng);
  /// Draws a range of any length in a file of any kind. Nothing: the drawn file is empty.
  [[nodiscard]] std::optional<RangeDamaged> draw_range(Prng& prng) const;
  /// Whether the format can tell that damage from a crash, if no other file is damaged later.
  /// `directory`: the id of the directory, as for recorded_log_end().
  [[nodiscard]] bool is_detectable(const RangeDamaged& range, u64 directory) const;
  /// The damage is permanent. False: there is no such byte. REQUIRES: as lose_file().
  bool damage_range(const RangeDamaged& range);
  /// The newest synced record in LOG_END.
  [[nodiscard]] std::optional<bitcask::LogEndRecord> recorded_log_end(u64 directory) const;
  /// Whether `file` is LOG_END, and nothing else may show that a segment has lost its end.
  [[nodiscard]] bool is_only_evidence(bitcask::FileId file) const;
  /// Removes all files, for good. False: there are none. REQUIRES: as lose_file().
  bool wipe();
  /// All files become those of `copy`, an earlier copy of this disk. REQUIRES: as lose_file().
  void roll_back(const Disk& copy);
  /// Removes all blemishes and brings lost files back; rot and wipes stay. False: there was nothing
  /// to undo.
  bool lift_faults();
  /// Where the newest metadata lies in both files, if it holds a vote.
  [[nodiscard]] std::optional<u64> vote_slot() const;
  /// Whether a read of this incarnation met a blemish.
  [[nodiscard]] bool has_misled() const { return has_misled_; }
  /// From now on, syncs report success and make nothing durable.
  void set_lying(bool lies) { lies_ = lies; }
  [[nodiscard]] bool is_lying() const { return lies_; }
  void set_options(const DiskOptions& options) { options_ = options; }
  /// Later draws come from other streams (Prng::fork).
  void fork(u64 number) {
    for (Prng* random : {&latency_, &errors_, &crashes_, &writeback_}) random->fork(number);
  }
  [[nodiscard]] const DiskOptions& options() const { return options_; }

  // ---- Scripts ------------------------------------------------------------------------------

  /// A held lane starts no operation; finish_held() does them one by one.
  void hold(bitcask::Lane lane, bool held, Schedule& schedule, u32 incarnation);
  /// The first task of a held lane, unless it was in execution when the hold came; null: none.
  [[nodiscard]] const DiskTask* waiting(bitcask::Lane lane) const;
  /// The task that waits is done next, or refused with `error`. REQUIRES: waiting(lane).
  void finish_held(bitcask::Lane lane, std::optional<bitcask::DiskError> error, Schedule& schedule,
                   u32 incarnation);
  [[nodiscard]] bool is_held() const { return lanes_[0].held || lanes_[1].held; }
  /// While held, reads are done only by finish_held_read().
  void hold_reads(bool held, Schedule& schedule);
  /// The next event ends a held read: one of `file` from `offset`, or of any file if none is given.
  /// `older` is how many older ones are skipped. False: no such read waits.
  bool finish_held_read(std::optional<bitcask::FileId> file, u64 offset, u64 older,
                        Schedule& schedule);
  /// The operations that are not done, in order. Borrowed until the next non-const call.
  [[nodiscard]] std::span<const DiskTask> tasks(bitcask::Lane lane) const;

  /// The next operation of this kind is refused with an I/O error.
  void fail_next(DiskActionKind action) { fail_next_.push_back(action); }
  /// The next read of `file` from `offset` fails; without a file, the next read of any. If `bytes`
  /// is not 0, the read does not fail, but returns at most that many bytes.
  void fail_read(std::optional<bitcask::FileId> file, u64 offset, u64 bytes = 0) {
    fail_reads_.push_back({.file = file, .offset = offset, .bytes = bytes});
  }
  /// The next read fails, and so do further ones of its place, `times` in all.
  void fail_one_place(u64 times) {
    fail_reads_.push_back({.file = std::nullopt, .offset = 0, .bytes = 0, .times = times});
  }
  /// Cancels all ordered failures, and the stalls of lanes.
  void fail_no_more() {
    for (LaneState& lane : lanes_) lane.stalled_until = {};
    fail_next_.clear();
    fail_reads_.clear();
  }
  [[nodiscard]] bool will_fail(DiskActionKind action) const {
    if (action == DiskActionKind::read && !fail_reads_.empty()) return true;
    return std::ranges::find(fail_next_, action) != fail_next_.end();
  }
  /// Flips a bit of the durable byte at `offset`. False: there is no such byte.
  bool rot_at(bitcask::FileId file, u64 offset);
  /// Makes `sectors` of the page at `offset` bad or stale. Nothing: there is no such page.
  std::optional<DiskBlemished> blemish_at(SectorFaultKind kind, bitcask::FileId file, u64 offset,
                                          u8 sectors, bool once);
  /// Misdirects a read or a write of the page at `offset` to another one. Nothing: one of the
  /// pages does not exist.
  std::optional<DiskBlemished> misdirect(SectorFaultKind kind, bitcask::FileId file, u64 offset,
                                         bitcask::FileId other_file, u64 other_offset);
  /// Repeats on this disk the blemish that `told` describes. False: there is no such page.
  bool blemish_like(const DiskBlemished& told);
  bool lose_file(bitcask::FileId file);

  /// Puts a durable file there. For starting directories.
  void put(bitcask::FileId file, Bytes bytes);

  [[nodiscard]] const DiskCounters& counters() const { return counters_; }
  /// The damage to bytes that are still there, in the order in which it happened. Damage that was
  /// undone is not among it, except lost files that came back.
  [[nodiscard]] std::vector<DiskDamage> damages() const;
  /// Whether it was ever damaged, has failed a read, or has lied about a sync.
  [[nodiscard]] bool was_harmed() const {
    return was_harmed_ || counters_.read_errors + counters_.lies != 0;
  }
  [[nodiscard]] u64 used_bytes() const;

 private:
  struct LaneState {
    std::vector<DiskTask> queue;                // in order; front: in execution, when `executing`
    std::vector<std::vector<std::byte>> spare;  // the buffers of writes that are done
    bool executing = false;
    bool held = false;
    std::optional<bitcask::DiskError> ordered_error;  // with which a script fails the front
    bool ordered = false;  // by a script: the front ends even while the disk stalls
    VirtualTime stalled_until;
    SNOWFLK_STATE(queue, SNOWFLK_NOT_STATE(spare), executing, held, ordered_error, ordered,
                  stalled_until);
  };
  struct Job {
    bitcask::DiskRead asked;
    std::vector<std::byte> bytes;
    SNOWFLK_STATE(asked, bytes);
  };
  struct HeldRead {
    u64 slot = 0;
    u32 incarnation = 0;
    EventId cause;
    SNOWFLK_STATE(slot, incarnation, cause);
  };
  struct NameChange {
    enum class Kind : u8 { link, rename, unlink } kind = Kind::link;
    bitcask::FileId name;
    bitcask::FileId to;
    u64 inode = 0;
    SNOWFLK_STATE(kind, name, to, inode);
  };
  using Directory = FlatMap<bitcask::FileId, u64>;  // name -> inode
  /// Shared by copies of a world until one of them writes: most files of a node are sealed.
  struct Inode {
    std::shared_ptr<Content> content;
    u32 names = 0;  // in both directories, unsynced changes and `lost_`; at 0 the inode is deleted
    SNOWFLK_STATE(content, names);
  };

  struct Place {
    bitcask::FileId file;
    u64 inode = 0;
    u64 page = 0;
  };
  struct Damaged {
    DiskDamage damage;  // its file has the name of that time
    u64 inode = 0;      // 0: none
    SNOWFLK_STATE(damage, inode);
  };
  struct FailingRead {
    std::optional<bitcask::FileId> file;  // nothing: any file
    u64 offset = 0;
    u64 bytes = 0;  // how many it returns at most; 0: it fails
    u64 times = 1;
    SNOWFLK_STATE(file, offset, bytes, times);
    friend bool operator==(const FailingRead&, const FailingRead&) = default;
  };
  struct Lost {
    bitcask::FileId file;
    u64 inode = 0;
    SNOWFLK_STATE(file, inode);
  };

  [[nodiscard]] LaneState& lane_of(bitcask::Lane lane) {
    return lanes_[static_cast<unsigned>(lane)];
  }
  void start(bitcask::Lane lane, Schedule& schedule, u32 incarnation);
  [[nodiscard]] Pending done(const HeldRead& read, VirtualTime at) const;
  void schedule_front(bitcask::Lane lane, Schedule& schedule, u32 incarnation, VirtualTime at);
  Duration duration_of(const DiskTask& task);
  [[nodiscard]] bool stalls(const LaneState& lane, VirtualTime now) const {
    return !lane.ordered && std::max(stalled_until_, lane.stalled_until) > now;
  }
  bool fails_by_order(DiskActionKind action);
  /// Removes and returns the failure that a script ordered for this read.
  std::optional<FailingRead> take_order(const bitcask::DiskRead& read);
  void draw_go(DiskTask& task);
  void write_part(DiskTask& task, u64 bytes);
  void retire_front(LaneState& lane);

  std::optional<bitcask::DiskError> execute(DiskTask& task);
  std::optional<bitcask::DiskError> create(const DiskTask& task);
  std::optional<bitcask::DiskError> write(DiskTask& task);
  std::optional<bitcask::DiskError> sync(DiskTask& task);
  void rename(const DiskTask& task);
  std::optional<bitcask::DiskError> unlink(const DiskTask& task);
  void fail(DiskTask& task);
  void write_partly(DiskTask& task);
  void execute_partly(DiskTask& task);

  void apply(const NameChange& change, Directory& directory);
  void set_name(Directory& directory, bitcask::FileId name, u64 inode);
  void change_name(const NameChange& change);
  void sync_directory(std::size_t changes);
  void lose_power(Unsynced unsynced);
  void named(u64 inode);
  void unnamed(u64 inode);
  /// The content for writing, no longer shared with copies of the world.
  static Content& own(Inode& inode);
  Content* find(bitcask::FileId file);
  [[nodiscard]] std::optional<Place> settled_place(Prng& prng, bool recent) const;
  [[nodiscard]] std::vector<std::byte> stale_bytes(bitcask::FileId file) const;
  [[nodiscard]] bool is_misdirected() const;
  void note_damage(DamageKind kind, bitcask::FileId file, u64 inode, u64 offset, u64 bytes);
  bool show_blemishes(bitcask::FileId file, u64 offset, MutableBytes bytes);

  DiskOptions options_;
  LaneState lanes_[bitcask::kLaneCount];
  Slots<Job> reads_;
  bool reads_are_held_ = false;
  std::vector<HeldRead> held_reads_;  // the oldest first
  FlatMap<u64, Inode> inodes_;
  Directory names_;  // as a running process sees them
  Directory durable_names_;
  std::vector<NameChange> unsynced_names_;
  u64 last_inode_ = 0;
  NodeId node_;
  VirtualTime stalled_until_;
  VirtualTime reads_stalled_until_;
  VirtualTime last_finished_;  // when an operation last ended
  bool full_ = false;
  bool lies_ = false;
  bool has_misled_ = false;
  bool was_harmed_ = false;
  std::string chosen_;  // see choose()
  SectorFaults sector_faults_;
  std::vector<Lost> lost_;
  std::vector<Damaged> damages_;
  std::vector<DiskActionKind> fail_next_;  // by a script
  std::vector<FailingRead> fail_reads_;    // likewise
  u8 begun_ = kAllLanes;                   // see leave_under_way()
  u8 under_way_at_crash_ = 0;
  Prng latency_;
  Prng errors_;
  Prng crashes_;
  Prng writeback_;
  DiskCounters counters_;
  SNOWFLK_STATE(options_, lanes_, reads_, reads_are_held_, held_reads_, inodes_, names_,
                durable_names_, unsynced_names_, last_inode_, node_, stalled_until_,
                reads_stalled_until_, last_finished_, full_, lies_, has_misled_, was_harmed_,
                chosen_, sector_faults_, lost_, damages_, fail_next_, fail_reads_, begun_,
                under_way_at_crash_, latency_, errors_, crashes_, writeback_, counters_);
};

}  // namespace snowflk::sim
