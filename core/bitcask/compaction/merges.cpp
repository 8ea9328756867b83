#include "core/bitcask/compaction/merges.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/format/merged_file.hpp"

namespace snowflk::bitcask {
namespace {

/// Limits a merge to 125 MB/s. It may catch up after a short delay, such as a late timer.
constexpr Duration kMergeTimePerByte{8};
constexpr Duration kThrottleCatchUpMax = milliseconds(10);

/// Call on each iteration of a loop over [next, end) to prefetch keydir entries in groups.
/// key_at(i) returns the i-th key.
template <class KeyAt>
void prefetch_group(const Records& records, std::size_t next, std::size_t end, KeyAt key_at) {
  if (next % Records::kPrefetchMax != 0) return;
  std::array<Bytes, Records::kPrefetchMax> keys{};
  const std::size_t count = std::min(keys.size(), end - next);
  for (std::size_t at = 0; at < count; ++at) keys[at] = key_at(next + at);
  records.prefetch_for_change(std::span{keys}.first(count));
}

/// A merge that copies only part of a file uses space and frees none. When space is short, only
/// `copy_bytes_max` therefore limits the number of records.
NodeBounds bounds_under(const MergePolicy& policy, const Store& store) {
  NodeBounds bounds = store.bounds();
  if (policy.copy_bytes_max != UINT64_MAX) bounds.merge_records_max = UINT64_MAX;
  return bounds;
}

}  // namespace

void Merger::begin(const Records& records, const Store& store, bool merge_aggressively,
                   u64 copy_bytes_max) {
  SNOWFLK_ASSERT(step_ == MergeStep::idle);
  merge_policy_ = {.merge_aggressively = merge_aggressively,
                   .copy_bytes_max = copy_bytes_max,
                   .small_file_threshold_bytes = 16 * store.io_chunk_bytes(),
                   .next_number = store.next_number(),
                   .tolerated_excess_bytes = store.is_log_idle() ? 0 : store.segment_bytes()};
  copying_postponed_ = false;
  merge_policy_.small_file_threshold_bytes =
      std::min(merge_policy_.small_file_threshold_bytes, store.sizes().max_segment_bytes / 4);
  file_usages_.clear();
  const Manifest& manifest = store.manifest();
  const auto is_already_merged = [&](u64 number) {
    return std::ranges::find(merge_results_.obsolete_inputs, number) !=
           merge_results_.obsolete_inputs.end();
  };
  for (const ManifestSegment& segment_entry : manifest.segments) {
    if (!segment_entry.compacted || segment_entry.is_obsolete_segment ||
        is_already_merged(segment_entry.segment)) {
      continue;
    }
    file_usages_.push_back({.number = segment_entry.segment, .bytes = segment_entry.bytes});
  }
  for (const ManifestFile& file : manifest.merged) {
    const u64 number = file.number | kMergedBit;
    if (!is_already_merged(number)) file_usages_.push_back({.number = number, .bytes = file.bytes});
  }
  std::ranges::sort(file_usages_, {}, &FileUsage::number);
  // Disk usage grows from two to three times the live data once another sixth of the bytes on disk
  // is dead. Measure again after an eighth, to stay below that.
  remeasure_at_dead_bytes_ = records.dead_bytes();
  for (const FileUsage& usage : file_usages_) remeasure_at_dead_bytes_ += usage.bytes / 8;
  next_keydir_table_ = 0;
  if (!file_usages_.empty()) step_ = MergeStep::measuring;
}

FileUsage* Merger::usage_of(u64 number) {
  const auto found = std::ranges::lower_bound(file_usages_, number, {}, &FileUsage::number);
  return found == file_usages_.end() || found->number != number ? nullptr : &*found;
}

void Merger::measure_next_table(const Keydir& keys) {
  next_keydir_table_ = keys.for_each_in(next_keydir_table_, [&](Bytes key, u64 packed_location) {
    if (!Records::is_on_disk(packed_location)) return;
    const auto location = RecordLocation::unpack(packed_location);
    FileUsage* const usage = usage_of(location.segment);
    if (usage == nullptr) return;
    usage->live += location.is_sized() ? location.length : record_bytes(key.size(), 0);
    usage->records += 1;
    usage->hint_row_bytes += 2 * (kHintRowBytes + key.size());
    usage->has_unsized_records = usage->has_unsized_records || !location.is_sized();
  });
}

void Merger::restart_measuring() {
  for (FileUsage& usage : file_usages_) usage = {.number = usage.number, .bytes = usage.bytes};
  next_keydir_table_ = 0;
  step_ = MergeStep::measuring;
}

void Merger::choose_inputs(const NodeBounds& bounds) {
  relocations_.reserve(
      std::min(choose_files(file_usages_, merge_policy_, bounds), bounds.merge_records_max));
  copying_postponed_ =
      postpone_copies(file_usages_, merge_policy_) ||
      (merge_policy_.tolerated_excess_bytes != 0 && exceeds_twice_live_data(file_usages_));
  is_sizing_pass_ = std::ranges::any_of(file_usages_, [](const FileUsage& usage) {
    return usage.is_merge_input && usage.has_unsized_records;
  });
  next_keydir_table_ = 0;
  relocations_.clear();
  keys_.clear();
  step_ = MergeStep::marking;
}

void Merger::collect_live_records(const Keydir& keys, u64 records_max) {
  next_keydir_table_ = keys.for_each_in(next_keydir_table_, [&](Bytes, u64 packed_location) {
    if (!Records::is_on_disk(packed_location) || relocations_.size() >= records_max) return;
    const auto location = RecordLocation::unpack(packed_location);
    const FileUsage* const usage = usage_of(location.segment);
    if (usage == nullptr || !usage->is_merge_input || (is_sizing_pass_ && location.is_sized())) {
      return;
    }
    relocations_.push_back({.from = packed_location});
    std::ranges::push_heap(relocations_, {}, &Relocation::from);
  });
  next_relocation_ = relocations_.size();
}

/// Incremental heapsort; the first `next_relocation_` relocations form the heap. Returns true when
/// fully sorted.
bool Merger::sort(u64 moves_max) {
  for (std::size_t i = 0; i < moves_max && next_relocation_ > 0; ++i, --next_relocation_) {
    std::ranges::pop_heap(std::span{relocations_}.first(next_relocation_), {}, &Relocation::from);
    SNOWFLK_ASSERT(next_relocation_ == relocations_.size() ||
                   relocations_[next_relocation_ - 1].from <= relocations_[next_relocation_].from);
  }
  return next_relocation_ == 0;
}

bool Merger::make_progress(Instant now, Records& records, Store& store, Output out) {
  if (step_ == MergeStep::idle) return false;
  const Keydir& keys = records.keydir();
  const NodeBounds bounds = bounds_under(merge_policy_, store);
  const std::size_t end =
      std::min<u64>(keys.table_number_limit(), next_keydir_table_ + bounds.tables_per_step_max);
  switch (step_) {
    case MergeStep::measuring:
      while (next_keydir_table_ < end) measure_next_table(keys);
      if (next_keydir_table_ == keys.table_number_limit()) choose_inputs(bounds);
      return true;
    case MergeStep::marking:
      while (next_keydir_table_ < end) collect_live_records(keys, bounds.merge_records_max);
      if (next_keydir_table_ < keys.table_number_limit()) return true;
      // Stop collecting: tables that split from now on were already visited, and adding records
      // during the sort would break the heap.
      step_ = MergeStep::sorting;
      [[fallthrough]];
    case MergeStep::sorting:
      if (!sort(bounds.moves_per_step_max)) return true;
      if (is_sizing_pass_) {
        step_ = MergeStep::sizing;
        return true;
      }
      start_copying(store, out);
      return false;
    case MergeStep::sizing: return read_record_sizes(now, store, out);
    case MergeStep::copying: advance_copy(now, store, out); return step_ == MergeStep::measuring;
    case MergeStep::idle:
    case MergeStep::checking: return false;
    case MergeStep::naming:
      while (next_keydir_table_ < end) find_corrupt_keys(keys);
      if (next_keydir_table_ == keys.table_number_limit()) step_ = MergeStep::moving;
      return true;
    case MergeStep::moving: return relocate_keys(records, bounds);
  }
  return false;
}

/// Reads the next records to learn their sizes. Returns true if more work is ready immediately.
bool Merger::read_record_sizes(Instant now, const Store& store, Output out) {
  if (reading_) return false;
  if (next_relocation_ == relocations_.size()) {
    start_relocating();
    return true;
  }
  if (!throttle(now, store.io_chunk_bytes())) issue_read(store, out);
  return false;
}

/// Returns true if the merge must wait for the rate limiter. Otherwise charges it with `bytes`.
bool Merger::throttle(Instant now, u64 bytes) {
  is_throttled_ = now < throttled_until_;
  if (is_throttled_) return true;
  throttled_until_ = std::max(throttled_until_, now - kThrottleCatchUpMax) +
                     kMergeTimePerByte * static_cast<i64>(bytes);
  return false;
}

void Merger::start_copying(Store& store, Output out) {
  if (relocations_.empty()) return finish(false, store.bounds());

  u64 bytes = 0;
  for (const Relocation& relocation : relocations_) {
    bytes += RecordLocation::unpack(relocation.from).length;
  }
  next_relocation_ = 0;
  read_relocations_end_ = 0;
  // The input files are removed only by the next snapshot, so its hint file must fit too.
  u64 headroom = store.sizes().headroom;
  for (const FileUsage& usage : file_usages_) {
    if (usage.is_merge_input && headroom != 0) headroom += usage.hint_row_bytes / 2;
  }
  const u64 number = store.allocate_file_number();
  file_.create({FileKind::merged, number}, merged_file_size(bytes), out, headroom);
  unwritten_output_.clear();
  encode_merged_header({.identity = store.identity(), .number = number}, unwritten_output_);
  written_crc_ = read_crc_ = 0;
  step_ = MergeStep::copying;
}

void Merger::advance_copy(Instant now, const Store& store, Output out) {
  if (reading_ || file_.step() == FileWriterState::busy) return;
  if (file_.step() == FileWriterState::full) {
    // The disk is full. Still remove fully dead files, which may free space for the next merge.
    for (FileUsage& usage : file_usages_) usage.is_merge_input = usage.live == 0;
    if (std::ranges::any_of(file_usages_, &FileUsage::is_merge_input)) {
      return finish(false, store.bounds());
    }
    // If this failure has released the reserve, the same merge may fit now; else a smaller one may.
    const bool has_gained_reserve =
        merge_policy_.copy_bytes_max == UINT64_MAX && store.sizes().headroom != 0;
    merge_policy_.copy_bytes_max = std::min(merge_policy_.copy_bytes_max, file_.size());
    if (!has_gained_reserve) merge_policy_.copy_bytes_max = merge_policy_.copy_bytes_max * 2 / 3;
    file_.close();
    return restart_measuring();
  }
  if (file_.step() == FileWriterState::synced) {
    step_ = MergeStep::checking;
    read_ = {.id = {}, .file = file_.file(), .offset = 0, .length = 0};
    read_retry_state_ = {};
    return issue_read_back(out);
  }
  if (!unwritten_output_.empty()) {
    if (throttle(now, unwritten_output_.size())) return;
    written_crc_ = crc32c(unwritten_output_, written_crc_);
    file_.write(unwritten_output_, out);
  } else if (next_relocation_ < relocations_.size()) {
    issue_read(store, out);
  } else {
    file_.sync(out);
  }
}

/// Issues one read for the next group of nearby records in the same file.
void Merger::issue_read(const Store& store, Output out) {
  const auto first = RecordLocation::unpack(relocations_[next_relocation_].from);
  u64 end = first.offset + first.length;
  read_relocations_end_ = next_relocation_ + 1;
  for (; read_relocations_end_ < relocations_.size(); ++read_relocations_end_) {
    const auto location = RecordLocation::unpack(relocations_[read_relocations_end_].from);
    const bool within_chunk =
        location.segment == first.segment &&
        location.offset + location.length <= first.offset + store.io_chunk_bytes();
    if (!within_chunk) break;
    end = std::max(end, location.offset + location.length);
  }
  read_.file = data_file(first.segment);
  read_.offset = first.offset;
  read_.length = static_cast<u32>(end - first.offset);
  read_.id = out.disk.read(read_.file, read_.offset, read_.length);
  reading_ = true;
}

void Merger::issue_read_back(Output out) {
  const u64 bytes_left = file_.position() - read_.offset;
  read_.length = static_cast<u32>(std::min<u64>(bytes_left, kReadBytesMax));
  read_.id = out.disk.read(read_.file, read_.offset, read_.length);
  reading_ = true;
}

ReadStatus Merger::on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Records& records,
                           Store& store, Output out) {
  if (!reading_ || id != read_.id) return ReadStatus::unrelated_read;
  reading_ = false;
  const Bytes bytes_read =
      bytes ? bytes->first(std::min<std::size_t>(bytes->size(), read_.length)) : Bytes{};
  if (step_ == MergeStep::checking) return verify_read_back(bytes_read, store, out);
  return copy_live_records(bytes_read, records, store, out);
}

/// Verifies the records in a completed read, and copies those that are still live.
ReadStatus Merger::copy_live_records(Bytes bytes, const Records& records, Store& store,
                                     Output out) {
  const u64 number = file_.file().number | kMergedBit;
  const auto record_bytes_of = [&](const Relocation& relocation) {
    const auto location = RecordLocation::unpack(relocation.from);
    const u64 at = location.offset - read_.offset;
    const Bytes read = at < bytes.size() ? bytes.subspan(at) : Bytes{};
    return read.first(std::min<std::size_t>(read.size(), location.length));
  };
  const Keydir& keys = records.keydir();
  for (; next_relocation_ < read_relocations_end_; ++next_relocation_) {
    prefetch_group(records, next_relocation_, read_relocations_end_, [&](std::size_t at) {
      return peek_record(record_bytes_of(relocations_[at])).value_or(RecordView{}).key;
    });
    Relocation& relocation = relocations_[next_relocation_];
    const auto location = RecordLocation::unpack(relocation.from);
    const auto record = store.check_record(location, record_bytes_of(relocation));
    if (!record) {
      corrupt_record_mark_ = store.mark_for(location, record_bytes_of(relocation));
      return on_failed_read(location, record.error(), store, out);
    }
    read_retry_state_ = {};
    if (keys.find(record->key) != relocation.from) continue;  // The key was overwritten or deleted.
    save_key(relocation, record->key);
    if (is_sizing_pass_) {
      relocation.to = RecordLocation::of(location.segment, location.offset, record->bytes).pack();
      continue;
    }
    const u64 offset = file_.position() + unwritten_output_.size();
    relocation.to = RecordLocation::of(number, offset, record->bytes).pack();
    const std::size_t from = unwritten_output_.size();
    encode_record(record->key, record->value, unwritten_output_);
    mask_records(MutableBytes{unwritten_output_}.subspan(from), number, offset);
  }
  return ReadStatus::handled;
}

void Merger::save_key(Relocation& relocation, Bytes key) {
  relocation.key_at = keys_.size();
  relocation.key_bytes = key.size();
  keys_.insert(keys_.end(), key.begin(), key.end());
}

ReadStatus Merger::on_failed_read(const RecordLocation& location, ReadFault fault, Store& store,
                                  Output out) {
  switch (read_retry_state_.on_failed_read(fault)) {
    case ReadVerdict::retry_read: issue_read(store, out); return ReadStatus::handled;
    case ReadVerdict::failed: abort_merge(store); return ReadStatus::handled;
    case ReadVerdict::corruption: break;
  }
  corrupt_record_location_ = location;
  return ReadStatus::corruption;
}

void Merger::skip_corrupt_record() {
  relocations_[next_relocation_++].to = corrupt_record_mark_.pack();
  read_retry_state_ = {};
}

/// Verifies the read-back of the new file against the CRC of what was written.
ReadStatus Merger::verify_read_back(Bytes bytes, Store& store, Output out) {
  if (bytes.empty()) {
    if (read_retry_state_.on_failed_read(ReadFault::too_short) != ReadVerdict::retry_read) {
      abort_merge(store);
    } else {
      issue_read_back(out);
    }
    return ReadStatus::handled;
  }
  read_crc_ = crc32c(bytes, read_crc_);
  read_.offset += bytes.size();
  if (read_.offset < file_.position()) {
    issue_read_back(out);
  } else if (read_crc_ != written_crc_) {
    abort_merge(store);
  } else {
    start_relocating();
  }
  return ReadStatus::handled;
}

/// Aborts the merge after a read error or a failed verification. The input files are untouched.
void Merger::abort_merge(Store& store) {
  if (!is_sizing_pass_) store.discard(file_.file());
  read_retry_state_ = {};  // Otherwise one bad read in the next merge would count as corruption.
  file_.close();
  step_ = MergeStep::idle;
}

void Merger::start_relocating() {
  const bool has_corrupt_records =
      std::ranges::any_of(relocations_, is_lost_value, &Relocation::to);
  step_ = has_corrupt_records ? MergeStep::naming : MergeStep::moving;
  next_keydir_table_ = 0;
  next_relocation_ = 0;
}

/// Finds the keys of corrupt records by scanning the keydir; the key on disk cannot be trusted.
void Merger::find_corrupt_keys(const Keydir& keys) {
  next_keydir_table_ = keys.for_each_in(next_keydir_table_, [&](Bytes key, u64 packed_location) {
    const auto relocation =
        std::ranges::lower_bound(relocations_, packed_location, {}, &Relocation::from);
    if (relocation == relocations_.end() || relocation->from != packed_location) return;
    if (is_lost_value(relocation->to)) save_key(*relocation, key);
  });
}

bool Merger::relocate_keys(Records& records, const NodeBounds& bounds) {
  const std::size_t end =
      std::min<u64>(relocations_.size(), next_relocation_ + bounds.moves_per_step_max);
  const auto key_at = [&](std::size_t at) {
    return Bytes{keys_}.subspan(relocations_[at].key_at, relocations_[at].key_bytes);
  };
  for (; next_relocation_ < end; ++next_relocation_) {
    prefetch_group(records, next_relocation_, end, key_at);
    const Relocation& relocation = relocations_[next_relocation_];
    if (relocation.to == 0) continue;
    records.relocate(key_at(next_relocation_), RecordLocation::unpack(relocation.from),
                     RecordLocation::unpack(relocation.to));
  }
  if (next_relocation_ < relocations_.size()) return true;
  if (is_sizing_pass_) {
    restart_measuring();
    return true;
  }
  finish(true, bounds);
  return false;
}

/// Ends the merge and marks the fully copied input files obsolete. `merge_output`: an output file
/// was written.
void Merger::finish(bool merge_output, const NodeBounds& bounds) {
  if (merge_output) {
    merge_results_.merge_output.push_back({.number = file_.file().number, .bytes = file_.size()});
  }
  const bool collected_all = relocations_.size() < bounds.merge_records_max;
  for (const FileUsage& usage : file_usages_) {
    if (usage.is_merge_input && (collected_all || usage.live == 0)) {
      merge_results_.obsolete_inputs.push_back(usage.number);
    }
  }
  file_.close();
  relocations_.clear();
  keys_.clear();
  step_ = MergeStep::idle;
}

MergedFiles Merger::take_results() { return std::exchange(merge_results_, {}); }

}  // namespace snowflk::bitcask
