#include "core/node/snapshot_receiver.hpp"

#include <algorithm>

#include "core/bitcask/merged_file.hpp"
#include "core/bitcask/record.hpp"
#include "core/node/snapshot_parts.hpp"

namespace snowflk::node {
void SnapshotReceiver::drop(bitcask::Store& store) {
  SNOWFLK_ASSERT(can_drop());
  if (!active()) return;
  for (const bitcask::ManifestFile& file : merged_) {
    store.discard({bitcask::FileKind::merged, file.number});
  }
  if (file_.step() != bitcask::FileStep::closed) store.discard(file_.file());
  hint_.drop(store);
  *this = SnapshotReceiver{file_bytes_};
}

void SnapshotReceiver::take(NodeId from, LogIndex index, Term term, const SnapshotPart& part,
                            bitcask::Store& store) {
  if (complete_ || busy()) return;
  // A leader that has begun again may send other parts.
  const bool begins = part.number == 0 && next_part_ != 0;
  if (from != from_ || index != index_ || begins) {
    if (!can_drop()) return;  // The leader sends it again.
    drop(store);
    from_ = from;
    index_ = index;
    term_ = term;
  }
  owes_answer_ = true;
  if (part.number != next_part_) return;
  next_part_ += 1;
  if (part.done) {
    state_.assign(part.data.begin(), part.data.end());
    done_ = true;
  } else {
    part_.assign(part.data.begin(), part.data.end());
    taken_ = 0;
  }
}

/// Moves rows into the portion that is written next, as far as there is room in the file.
void SnapshotReceiver::add_rows(bitcask::Store& store) {
  Bytes left = Bytes{part_}.subspan(taken_);
  while (!left.empty() && portion_.size() < store.portion_bytes()) {
    Bytes rest = left;
    const auto row = take_row(rest);
    if (!row) {  // A leader sends no such bytes.
      drop(store);
      return;
    }
    if (row->value) {
      const u64 bytes = bitcask::record_bytes(row->key.size(), row->value->size());
      const u64 offset = file_.position() + portion_.size();
      if (offset + bytes > file_.size()) break;
      const u64 number = file_.file().number | bitcask::kMergedBit;
      const std::size_t at = portion_.size();
      bitcask::encode_record(row->key, *row->value, portion_);
      bitcask::mask_records(MutableBytes{portion_}.subspan(at), number, offset);
      const auto location = bitcask::RecordLocation::of(number, offset, static_cast<u32>(bytes));
      keys_.put(row->key, location.pack());
    } else {
      keys_.erase(row->key);
    }
    taken_ += left.size() - rest.size();
    left = rest;
  }
  if (!left.empty()) return;
  part_.clear();
  taken_ = 0;
}

/// Returns whether there is more to do at once.
bool SnapshotReceiver::write_records(Instant now, bitcask::Store& store, bitcask::Output out) {
  switch (file_.step()) {
    case bitcask::FileStep::busy: return false;
    case bitcask::FileStep::synced:
      merged_.push_back({.number = file_.file().number, .bytes = file_.size()});
      file_.close();
      return true;
    case bitcask::FileStep::full:
      if (retry_at_ == kNever) retry_at_ = now + bitcask::Rotation::kRetry;
      if (now < retry_at_) return false;
      retry_at_ = kNever;
      [[fallthrough]];
    case bitcask::FileStep::closed: {
      if (part_.empty()) return false;
      const u64 least = bitcask::kMergedHeaderBytes + part_.size() + bitcask::kBlockBytes;
      const u64 number = store.take_number();
      file_.create({bitcask::FileKind::merged, number},
                   std::max(std::min(file_bytes_, store.sizes().most),
                            bitcask::align_up(least, bitcask::kBlockBytes)),
                   out);
      portion_.clear();
      bitcask::encode_merged_header({.identity = store.identity(), .number = number}, portion_);
      return false;
    }
    case bitcask::FileStep::open: break;
  }
  add_rows(store);
  if (!active()) return false;
  const bool is_full = !part_.empty() && portion_.size() < store.portion_bytes();
  if (portion_.size() >= store.portion_bytes() || ((is_full || done_) && !portion_.empty())) {
    file_.write(portion_, out);
  } else if (is_full || done_) {
    file_.sync(out);
  }
  return false;
}

bool SnapshotReceiver::go_on(Instant now, bitcask::Store& store, bitcask::Output out) {
  if (!active() || complete_) return false;
  if (!done_ || !part_.empty() || file_.step() != bitcask::FileStep::closed) {
    return write_records(now, store, out);
  }
  if (!hint_.done()) return hint_.go_on(now, {.keys = keys_, .state = state_}, store, out);
  complete_ = true;
  return false;
}

bitcask::SnapshotEdit SnapshotReceiver::edit() const {
  return {.index = index_,
          .hints = {hint_.listed()},
          .replaces_hints = true,
          .merged = merged_,
          .useless = {}};
}

}  // namespace snowflk::node
