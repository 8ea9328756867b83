#include "core/bitcask/log/hard_state.hpp"

#include <array>
#include <utility>

#include "core/base/assert.hpp"

namespace snowflk::bitcask {

void MetaWriter::start(const Meta& recovered, unsigned missing_files, Output out) {
  durable_ = recovered;
  next_meta_ = recovered;
  slot_.resize(kMetaSlotBytes);
  if (recovered.generation != 0) write(recovered, missing_files, out);
}

// Uses the background queue, which orders the erasure before the next manifest and therefore before
// the next generation. That queue is not ordered after the write in start(), so the recovered
// generation is synced here too, before anything is erased.
void MetaWriter::erase_next_slot(unsigned unreadable_files, Output out) {
  static constexpr std::array<std::byte, kMetaSlotBytes> kZeroSlot{};
  if (unreadable_files == 0) return;
  const auto write_and_sync_slot = [&](u64 number, u64 generation, Bytes bytes) {
    const FileId file{FileKind::meta, number};
    out.disk.issue(Lane::background,
                   Write{.file = file, .offset = meta_slot_offset(generation), .bytes = bytes});
    out.disk.issue(Lane::background, Sync{.file = file});
  };
  for (u64 number = 0; number < kMetaFiles; ++number) {
    write_and_sync_slot(number, durable_.generation, slot_);
  }
  for (u64 number = 0; number < kMetaFiles; ++number) {
    if ((unreadable_files >> number & 1U) != 0) {
      write_and_sync_slot(number, durable_.generation + 1, kZeroSlot);
    }
  }
}

void MetaWriter::mark_dirty(u64 ticket) {
  dirty_ = true;
  if (dirty_ticket_ == 0) dirty_ticket_ = ticket;
}

void MetaWriter::set_hard_state(Term term, NodeId vote, u64 ticket) {
  SNOWFLK_ASSERT(term >= next_meta_.term);
  // A node votes for at most one candidate per term (Raft paper, Figure 2).
  SNOWFLK_ASSERT(term > next_meta_.term || next_meta_.vote.nobody() || vote == next_meta_.vote);
  next_meta_.term = term;
  next_meta_.vote = vote;
  mark_dirty(ticket);
}

void MetaWriter::set_manifest(u64 generation, u32 crc) {
  SNOWFLK_ASSERT(generation > next_meta_.manifest);
  next_meta_.manifest = generation;
  next_meta_.manifest_crc = crc;
  mark_dirty(0);
}

void MetaWriter::set_incarnation(Incarnation incarnation) {
  SNOWFLK_ASSERT(incarnation > next_meta_.incarnation);
  next_meta_.incarnation = incarnation;
  mark_dirty(0);
}

void MetaWriter::set_has_ids() {
  if (next_meta_.has_ids) return;
  next_meta_.has_ids = true;
  mark_dirty(0);
}

void MetaWriter::set_format(u16 format, u64 ticket) {
  next_meta_.format = format;
  mark_dirty(ticket);
}

void MetaWriter::flush(Output out) {
  if (!dirty_ || first_operation_ != 0) return;
  dirty_ = false;
  next_meta_.generation = durable_.generation + 1;
  in_flight_meta_ticket_ = std::exchange(dirty_ticket_, 0);
  write(next_meta_, 0, out);
}

void MetaWriter::write(const Meta& meta, unsigned missing_files, Output out) {
  in_flight_meta_ = meta;
  encode_meta(in_flight_meta_, slot_);
  const u64 offset = meta_slot_offset(in_flight_meta_.generation);
  for (u64 file = 0; file < kMetaFiles; ++file) {
    if ((missing_files >> file & 1U) != 0) continue;
    const u64 sequence = out.disk.issue(
        Lane::log, Write{.file = {FileKind::meta, file}, .offset = offset, .bytes = slot_});
    if (first_operation_ == 0) first_operation_ = sequence;
  }
  for (u64 file = 0; file < kMetaFiles; ++file) {
    if ((missing_files >> file & 1U) != 0) continue;
    last_operation_ = out.disk.issue(Lane::log, Sync{.file = {FileKind::meta, file}});
  }
}

bool MetaWriter::on_done(u64 up_to) {
  if (first_operation_ == 0 || up_to < last_operation_) return false;
  SNOWFLK_ASSERT(in_flight_meta_ == durable_ ||
                 in_flight_meta_.generation == durable_.generation + 1);
  durable_ = in_flight_meta_;
  first_operation_ = 0;
  in_flight_meta_ticket_ = 0;
  return true;
}

void MetaWriter::force_new_generation(Output out) {
  SNOWFLK_ASSERT(is_quiescent());
  mark_dirty(0);
  flush(out);
}

bool MetaWriter::owns(u64 sequence) const {
  return first_operation_ != 0 && first_operation_ <= sequence && sequence <= last_operation_;
}

u64 MetaWriter::first_waiting_ticket() const {
  return in_flight_meta_ticket_ != 0 ? in_flight_meta_ticket_ : dirty_ticket_;
}

}  // namespace snowflk::bitcask
