// Store: startup, disk completions and the write path.
#include "core/bitcask/store/store.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/base/hash.hpp"

namespace snowflk::bitcask {
namespace {

/// The size of a segment that holds one batch with a body of `body_bytes`.
u64 segment_bytes_for(u64 body_bytes) {
  return kSegmentHeaderBytes + align_up(layout_for_body(body_bytes).bytes(), kBlockBytes);
}

}  // namespace

Store::Store(const StoreOptions& options) : options_(options), cache_(options.cache_bytes) {
  SNOWFLK_ASSERT(!options.node.nobody());
  SNOWFLK_ASSERT(options.segment_bytes % kBlockBytes == 0);
  SNOWFLK_ASSERT(options.segment_bytes >= kSegmentBytesMin);
  SNOWFLK_ASSERT(options.segment_bytes <= kSegmentBytesMax);
  SNOWFLK_ASSERT(options.batch_bytes_max > 0);
  SNOWFLK_ASSERT(options.batch_bytes_max <= kBatchBytesMax);
  SNOWFLK_ASSERT(options.batch_bytes_max <= options.segment_bytes / 4);
}

void Store::fail(std::string message, bool disk) {
  if (stopped()) return;
  state_ = StoreState::failed;
  detected_corruption_.reset();
  disk_failed_ = disk;
  reason_ = std::move(message);
}

// ---- Disk completions --------------------------------------------------------------------------

void Store::open(std::span<const FoundFile> files, Output out) {
  recovery_.start(options_, files, out);
  check_recovery_result(out);
}

bool Store::on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Output out) {
  if (!recovery_.owns(id)) return false;
  // Discard the events of a rescan, which would be duplicates.
  std::vector<Event> discarded_events;
  recovery_.on_read(bytes, is_scanning_damage_ ? Output{out.disk, discarded_events} : out);
  check_recovery_result(out);
  return true;
}

void Store::check_recovery_result(Output out) {
  if (stopped()) return;
  if (recovery_.step() == RecoveryStep::failed) {
    fail(recovery_.reason(), recovery_.disk_failed());
  } else if (is_scanning_damage_) {
    const RecoveryStep step = recovery_.step();
    if (step == RecoveryStep::refused || step == RecoveryStep::done) end_damage_scan();
  } else if (recovery_.step() == RecoveryStep::refused) {
    state_ = StoreState::refusing;
    reason_ = recovery_.reason();
    detected_corruption_ = recovery_.corruption();
  } else if (recovery_.step() == RecoveryStep::done) {
    begin_incarnation(out);
  }
}

void Store::on_done(Lane lane, u64 up_to, Output out) {
  newly_durable_derived_records_.clear();
  if (stopped()) return;
  if (lane == Lane::background) {
    log_end_.on_done(up_to, out);
    rotation_.on_done(up_to, meta_, out);
    if (rotation_.step() == RotationStep::committing_manifest) meta_.flush(out);
    return;
  }
  if (writer_.is_batch_synced(up_to)) on_batch_durable(up_to, out);
  if (meta_.on_done(up_to)) on_metadata_durable(out);
}

void Store::on_metadata_durable(Output out) {
  rotation_.on_meta_durable(meta_, out);
  // The manifest pointer may have been queued behind the rewrite of the recovered metadata. Write
  // it here, because flush() does not write metadata while the store is opening.
  if (rotation_.step() == RotationStep::committing_manifest) meta_.flush(out);
  if (state_ == StoreState::opening && rotation_.ready()) {
    // Write a second metadata generation, so that both slots of a repaired file are valid. If a
    // lost file reappears, it is then too old to pass as the current vote. The recovery batch is
    // queued behind this write.
    if (recovery_.faulty_meta_files_mask() != 0) meta_.force_new_generation(out);
    // Never store a vote in metadata generation 2: if its slots were zeroed, recovery would accept
    // generation 1 as the newest and lose the vote. So write generation 2 now.
    if (meta_.durable().generation == 1) meta_.force_new_generation(out);
    write_recovery_batch(out);
  }
  const bool recovery_batch_durable = state_ == StoreState::opening && writer_.durable_batch() != 0;
  if (recovery_batch_durable && rotation_.can_edit_manifest()) become_ready(out);
  if (pending_manifest_generation_ != 0 &&
      meta_.durable().manifest >= pending_manifest_generation_) {
    on_manifest_edit_durable();
  }
}

void Store::on_batch_durable(u64 up_to, Output out) {
  const InFlightBatch& in_flight_batch = writer_.in_flight_batch();
  SNOWFLK_ASSERT(up_to >= in_flight_batch.last_operation);
  durable_index_ = LogIndex{in_flight_batch.last_index_once_durable};
  newly_durable_derived_records_.assign(in_flight_batch.derived.begin(),
                                        in_flight_batch.derived.end());
  cache_.set_durable(durable_index_);
  out.events.emplace_back(
      BatchDurable{.sequence = in_flight_batch.sequence, .last = durable_index_});
  if (const auto record = writer_.log_end_record(options_.directory)) log_end_.advance(*record);
  writer_.complete_batch();
  sync_marker_due_at_.reset();
  if (state_ == StoreState::opening) on_recovery_batch_durable(out);
}

// Startup waits until superseded segments are marked obsolete in the manifest. Otherwise a node in
// a crash loop would fill its disk.
void Store::on_recovery_batch_durable(Output out) {
  if (recovery_.superseded_segments().empty()) return become_ready(out);
  rotation_.edit(
      [&](Manifest&) {
        for (const u64 segment : recovery_.superseded_segments()) rotation_.mark_obsolete(segment);
      },
      out);
}

void Store::become_ready(Output out) {
  state_ = StoreState::ready;
  durable_manifest_ = rotation_.manifest();
  completed_snapshot_count_ = snapshot() == LogIndex{} ? 0 : 1;
  report_repaired(FileKind::meta, recovery_.faulty_meta_files_mask(), out);
  for (const FoundFile& found : recovery_.files()) {
    // The recovery batch holds the pending entries now.
    if (found.file.kind == FileKind::pending) rotation_.discard(found.file);
  }
  recovery_ = Recovery{};
}

void Store::on_disk_error(Lane lane, u64 sequence, DiskError error, Output out) {
  if (stopped()) return;
  if (lane == Lane::background && rotation_.on_disk_error(sequence, error, out)) return;
  const std::string message = " (" + std::string(name_of(error)) + ")";
  if (lane == Lane::background && log_end_.owns(sequence)) {
    if (error == DiskError::no_space) return log_end_.on_no_space(sequence, out);
    return fail(file_name(kLogEndFile) + " could not be written or synced" + message, true);
  }
  if (lane == Lane::log && meta_.owns(sequence)) {
    return fail("the metadata could not be written or synced" + message, true);
  }
  if (lane == Lane::log && writer_.owns(sequence)) {
    return fail("batch " + std::to_string(writer_.in_flight_batch().sequence) +
                    " could not be written or synced to " +
                    file_name({FileKind::segment, writer_.segment().segment}) + message,
                true);
  }
  if (damage_scan_result_) {
    return fail("a file could not be written or synced while repairing corruption" + message, true);
  }
  fail("a segment could not be created or added to the manifest" + message, true);
}

// ---- Startup after recovery --------------------------------------------------------------------

SegmentHeader Store::next_segment_header(u64 bytes) const {
  const u64 segment = rotation_.next_segment();
  return SegmentHeader{.identity = {.cluster = options_.cluster, .node = options_.node},
                       .segment = segment,
                       .incarnation = meta_.latest().incarnation,
                       .bytes = bytes,
                       .salt = mix64(options_.entropy ^ mix64(segment))};
}

// Adopts the recovered state and creates a new segment. Old segments are never appended to.
void Store::begin_incarnation(Output out) {
  const LogAnalysis& analysis = recovery_.analysis();
  ReconstructedLog& log = recovery_.log();
  if (recovery_.next_segment() >= kMergedBit - 1) {
    return fail("cannot create a log segment: the data directory has run out of file numbers",
                false);
  }

  const Meta& meta = recovery_.meta();
  const bool log_has_newer_term = analysis.term > meta.term;
  const Term term = std::max(meta.term, analysis.term);
  NodeId vote = log_has_newer_term ? analysis.vote : meta.vote;
  if (analysis.term == meta.term && vote.nobody()) vote = analysis.vote;
  Incarnation incarnation = meta.incarnation;
  for (const ManifestSegment& row : recovery_.manifest().segments) {
    incarnation = std::max(incarnation, row.incarnation);
  }
  meta_.start(meta, recovery_.missing_meta_files_mask(), out);
  meta_.erase_next_slot(recovery_.meta_files_with_unreadable_slot(), out);
  meta_.set_hard_state(term, vote, 0);
  meta_.set_incarnation(incarnation.next());
  const bool has_ids = meta.has_ids || meta.generation == 0;
  if (has_ids) meta_.set_has_ids();
  if (meta.generation == 0) meta_.set_format(options_.first_format, 0);

  const LogIndex snapshot = recovery_.manifest().snapshot;
  recovered_ = Recovered{.term = term,
                         .vote = vote,
                         .incarnation = incarnation.next(),
                         .has_ids = has_ids,
                         .commit = std::max(snapshot, LogIndex{analysis.commit}),
                         .floor = log.floor,
                         .entries = std::move(log.entries),
                         .derived = std::move(log.derived),
                         .unlisted = recovery_.unlisted_snapshot_files()};
  log_end_.start(has_file(recovery_.files(), kLogEndFile, kLogEndBytes),
                 recovery_.log_end().older_slot());
  rotation_.start(std::move(recovery_.manifest()), recovery_.next_segment());
  for (const u64 segment : recovery_.obsolete_segments()) rotation_.mark_obsolete(segment);
  rotation_.forget_deleted_segments(
      [&](u64 segment) { return !recovery_.found({FileKind::segment, segment}); });
  for (const FileId file : recovery_.unreferenced_files()) rotation_.schedule_file_removal(file);

  u64 tail_bytes = 0;
  for (const TailEntry& entry : log.tail) {
    tail_bytes += kEntryRowBytes + align_up(entry.row.size, kPayloadAlign);
  }
  // Start with a small segment: the node may restart soon, and unused space is not trimmed.
  const u64 initial_segment_bytes =
      std::max(align_up(options_.segment_bytes / 16, kBlockBytes), kSegmentBytesMin);
  make_segment(initial_segment_bytes, tail_bytes, log.last_index_before_tail().value,
               recovery_.missing_meta_files_mask(), out);
}

// Leftover files are normally removed after startup, but they may hold the space that startup
// needs. Once the recovered metadata is durable, no older manifest can return and refer to them.
void Store::remove_leftovers_for_space(Output out) {
  if (meta_.has_write_in_flight() || std::exchange(has_removed_leftovers_, true)) return;
  // This gives up a partly received snapshot.
  for (const FoundFile& found : std::exchange(recovered_.unlisted, {})) {
    rotation_.schedule_file_removal(found.file);
  }
  // The durable manifest does not yet mark these segments obsolete.
  std::vector<u64> kept = recovery_.obsolete_segments();
  std::ranges::copy(recovery_.superseded_segments(), std::back_inserter(kept));
  rotation_.remove_files(out, kept);
}

/// Makes a segment of the usual size, or a larger one if a batch with `body_bytes` needs it.
void Store::make_segment(u64 preferred_bytes, u64 body_bytes, u64 base_index,
                         unsigned missing_meta_files_mask, Output out) {
  const u64 needed_bytes = segment_bytes_for(body_bytes);
  const u64 bytes =
      std::max(std::min(preferred_bytes, segment_size_limits_.max_segment_bytes), needed_bytes);
  rotation_.set_headroom(state_ == StoreState::ready ? segment_size_limits_.headroom : 0);
  rotation_.create_segment(next_segment_header(bytes), base_index, missing_meta_files_mask, out);
  rotation_.set_fallback_size(std::max(segment_size_limits_.min_segment_bytes, needed_bytes));
}

// Writes the recovery batch, which points to the last batch retained from earlier incarnations and
// rewrites the entries that are not proven durable.
void Store::write_recovery_batch(Output out) {
  const LogAnalysis& analysis = recovery_.analysis();
  ReconstructedLog& log = recovery_.log();
  writer_.start(rotation_.take(), options_.segment_per_entry ? 1 : options_.batch_bytes_max);
  durable_index_ = log.last_index_before_tail();
  segment_starts_ = std::move(log.starts);
  segment_starts_.push_back(
      {.segment = writer_.segment().segment,
       .start = {.incarnation = writer_.segment().incarnation, .last_index = durable_index_}});
  entries_.assign(log.floor, std::move(log.entry_locations));
  cache_.set_durable(durable_index_);
  writer_.set_last_written_index(log.trunc_from == 0 ? durable_index_ : LogIndex{log.trunc_from});
  if (log.trunc_from != 0) writer_.truncate(LogIndex{log.trunc_from}, 0);
  u64 index = durable_index_.value;
  for (const TailEntry& entry : log.tail) {
    index += 1;
    const Bytes payload = recovery_.tail_payload(entry);
    entries_.append(entry.row.size, entry.row.crc, entry.row.time);
    cache_.append(LogIndex{index}, payload);
    writer_.batch_buffer().append(LogIndex{index}, entry.row, payload, 0);
  }
  SNOWFLK_ASSERT(index == recovered_.floor.value + recovered_.entries.size());
  writer_.write_recovery_batch(batch_context(recovered_.commit), analysis.witnessed.incarnation,
                               analysis.witnessed.sequence, out);
  record_entry_locations();
}

// ---- Writing -----------------------------------------------------------------------------------

BatchContext Store::batch_context(LogIndex commit) const {
  return {.term = meta_.latest().term,
          .vote = meta_.latest().vote,
          .commit = commit,
          .directory = options_.directory};
}

void Store::record_entry_locations() {
  const InFlightBatch& in_flight_batch = writer_.in_flight_batch();
  u64 offset = writer_.payloads_offset();
  for (u32 i = 0; i < in_flight_batch.count; ++i) {
    const LogIndex index{in_flight_batch.first_index + i};
    entries_.place(index, writer_.segment().segment, offset);
    offset += align_up(entries_.at(index).size, kPayloadAlign);
  }
}

void Store::flush(Instant now, LogIndex commit, Output out) {
  if (stopped()) return;
  rotation_.flush(now, out);
  if (state_ == StoreState::opening && lacks_space()) remove_leftovers_for_space(out);
  if (state_ != StoreState::ready) return;
  meta_.flush(out);
  if (installing_) return;  // The install discards all segments.
  if (options_.segment_per_entry && !writer_.has_batch_in_flight() &&
      writer_.in_flight_batch().count != 0 && writer_.position() != kSegmentHeaderBytes) {
    writer_.seal();
    static_cast<void>(ensure_segment_space(out));
  }
  maybe_write_batch(commit, out);
  maybe_write_sync_marker(now, commit, out);
  log_end_.flush(now, is_log_idle(), out);
}

void Store::close() { log_end_.close(); }

void Store::maybe_write_batch(LogIndex commit, Output out) {
  const BatchBuffer& batch_buffer = writer_.batch_buffer();
  // Derived records normally share a batch with log entries. Write them on their own once they pile
  // up, because above their limit they block new entries and would wait forever.
  const u64 derived_flush_threshold =
      std::min(writer_.body_bytes_max() / 2, bounds().derived_bytes_max);
  const bool must_flush_derived =
      batch_buffer.has_derived_records() &&
      (derived_flush_requested_ ||
       batch_buffer.buffered_derived_bytes() >= derived_flush_threshold);
  if (writer_.has_batch_in_flight() || !(batch_buffer.must_write() || must_flush_derived)) return;
  if (!ensure_segment_space(out)) return;
  writer_.write(batch_context(std::min(commit, durable_index_)), out);
  record_entry_locations();
  derived_flush_requested_ = derived_flush_requested_ && batch_buffer.has_derived_records();
  const bool half_full = writer_.position() > writer_.segment().bytes / 2;
  if (half_full && rotation_.can_create_segment()) make_next_segment(out);
}

bool Store::ensure_segment_space(Output out) {
  // The spare segment may be too small for an entry that arrived after it was created. It then
  // stays empty, and a larger one is created.
  while (!writer_.fits(writer_.next_body_bytes(0))) {
    if (rotation_.can_create_segment()) make_next_segment(out);
    if (!rotation_.ready()) return false;
    const SegmentHeader next = rotation_.take();
    segment_starts_.push_back({.segment = next.segment, .start = writer_.current_log_end()});
    writer_.rotate(next);
  }
  return true;
}

void Store::make_next_segment(Output out) {
  make_segment(options_.segment_bytes, writer_.next_body_bytes(0), entries_.last_index().value, 0,
               out);
}

// Writes a sync marker once the log is idle, so that later corruption of the last batch is not
// mistaken for a torn write. If the segment is full, the marker goes into the next one.
void Store::maybe_write_sync_marker(Instant now, LogIndex commit, Output out) {
  if (writer_.has_batch_in_flight() || writer_.batch_buffer().must_write() ||
      !writer_.needs_sync_marker()) {
    sync_marker_due_at_.reset();
    return;
  }
  if (!sync_marker_due_at_) sync_marker_due_at_ = now + kSyncMarkerDelay;
  if (now < *sync_marker_due_at_) return;
  if (!writer_.fits(0) && !ensure_segment_space(out)) {
    sync_marker_due_at_ = now + kSyncMarkerDelay;  // The next segment is not ready yet.
    return;
  }
  sync_marker_due_at_.reset();
  writer_.write_sync_marker(batch_context(std::min(commit, durable_index_)), out);
}

Instant Store::deadline() const {
  if (stopped()) return kNever;
  const bool writes_log_end = state_ == StoreState::ready && !installing_;
  const Instant retry =
      std::min(rotation_.deadline(), writes_log_end ? log_end_.deadline() : kNever);
  return sync_marker_due_at_ ? std::min(*sync_marker_due_at_, retry) : retry;
}

// ---- Changes -----------------------------------------------------------------------------------

u64 Store::append(LogIndex index, Term term, u8 kind, WallTime time, Bytes payload) {
  SNOWFLK_ASSERT(state_ == StoreState::ready);
  SNOWFLK_ASSERT(index == last_index().next());
  SNOWFLK_ASSERT(term <= meta_.latest().term);
  SNOWFLK_ASSERT(kind != 0);
  SNOWFLK_ASSERT(payload.size() <= kBatchBytesMax);
  const EntryRow row{.term = term,
                     .time = time,
                     .size = static_cast<u32>(payload.size()),
                     .crc = crc32c(payload),
                     .kind = kind};
  ticket_ += 1;
  entries_.append(row.size, row.crc, row.time);
  cache_.append(index, payload);
  writer_.batch_buffer().append(index, row, payload, ticket_);
  return ticket_;
}

u64 Store::truncate(LogIndex from) {
  SNOWFLK_ASSERT(state_ == StoreState::ready);
  SNOWFLK_ASSERT(from > entries_.floor());
  ticket_ += 1;
  writer_.truncate(from, ticket_);
  entries_.truncate(from);
  cache_.truncate(from);
  durable_index_ = std::min(durable_index_, LogIndex{from.value - 1});
  return ticket_;
}

u64 Store::set_hard_state(Term term, NodeId vote) {
  SNOWFLK_ASSERT(state_ == StoreState::ready);
  ticket_ += 1;
  meta_.set_hard_state(term, vote, ticket_);
  return ticket_;
}

void Store::set_has_ids() {
  if (state_ == StoreState::ready) meta_.set_has_ids();
}

void Store::require_format(u16 format) {
  SNOWFLK_ASSERT(state_ == StoreState::ready);
  if (format <= meta_.latest().format) return;
  ticket_ += 1;
  meta_.set_format(format, ticket_);
}

void Store::add_derived_record(LogIndex index, u32 value_number, Bytes key, Bytes value) {
  SNOWFLK_ASSERT(state_ == StoreState::ready);
  SNOWFLK_ASSERT(index <= durable_index_);
  writer_.batch_buffer().add_derived_record(index, value_number, key, value);
}

u64 Store::durable_ticket() const {
  // Everything before the oldest pending ticket is durable. A component with nothing pending
  // reports ticket 0, for which subtracting 1 wraps to UINT64_MAX and so has no effect on the
  // minimum.
  return std::min(
      std::min(ticket_, writer_.in_flight_batch().first_ticket - 1),
      std::min(writer_.batch_buffer().first_ticket() - 1, meta_.first_waiting_ticket() - 1));
}

}  // namespace snowflk::bitcask
