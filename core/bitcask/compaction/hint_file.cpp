#include "core/bitcask/compaction/hint_file.hpp"

#include "core/bitcask/keys/records.hpp"

namespace snowflk::bitcask {
namespace {

constexpr Duration kNoSpaceRetryDelay = milliseconds(100);

/// Returns the table of expiry times, or null if no key has one.
const Keydir* expiries_of(const HintFileWriter::Content& content) {
  return content.deadlines != nullptr && content.deadlines->size() != 0 ? content.deadlines
                                                                        : nullptr;
}

// Upper bound on the encoded size of `keys`, including the chunk headers.
u64 max_encoded_row_bytes(const Keydir& keys) {
  const u64 rows = keys.size() * kHintRowBytes + keys.key_bytes_bound();
  return rows + (rows / kChunkBytes + keys.tables() + 3) * kChunkHeaderBytes;
}

}  // namespace

u64 HintFileWriter::max_file_size(const Content& content) {
  const Keydir* rows = expiries_of(content);
  const u64 deadlines = rows != nullptr ? max_encoded_row_bytes(*rows) : 0;
  return max_encoded_row_bytes(content.keys) + deadlines + content.state.size();
}

void HintFileWriter::begin() {
  file_.close();
  portion_.clear();
  retry_at_ = kNever;
}

void HintFileWriter::drop(Store& store) {
  if (file_.step() != FileWriterState::closed) store.discard(file_.file());
  begin();
}

void HintFileWriter::create(const Content& content, Store& store, Output out) {
  const u64 number = store.allocate_file_number();
  encoder_ = HintEncoder{number};
  table_ = deadline_table_ = 0;
  rows_ = 0;
  ended_ = false;
  retry_at_ = kNever;
  u64 bytes = max_file_size(content);
  // Leave space for keys that are added during the write.
  if (content.changed != nullptr && !store.is_quiet()) bytes += bytes / 4;
  file_.create({FileKind::hint, number}, align_up(bytes, kBlockBytes), out);
}

/// Whether keydir tables remain to be written. Tables created by a split after encoding has
/// finished hold no rows that this hint needs.
bool HintFileWriter::has_unwritten_tables(const Content& content) const {
  if (ended_) return false;
  const Keydir* deadlines = expiries_of(content);
  return table_ < content.keys.tables_end() ||
         (deadlines != nullptr && deadline_table_ < deadlines->tables_end());
}

void HintFileWriter::encode_next_table(const Content& content, u16 format) {
  if (table_ == content.keys.tables_end()) {
    deadline_table_ = content.deadlines->for_each_in(deadline_table_, [&](Bytes key, u64 deadline) {
      encoder_.row(key, deadline, portion_, ChunkKind::deadlines);
      rows_ += 1;
    });
    return;
  }
  table_ = content.keys.for_each_in(table_, [&](Bytes key, u64 place) {
    if (content.changed != nullptr && content.changed->find(key)) return;
    const bool keep_exact_length = format >= kSmallLengthsFormat || !Records::is_on_disk(place);
    encoder_.row(key, keep_exact_length ? place : to_legacy_location(place), portion_);
    rows_ += 1;
  });
}

bool HintFileWriter::make_progress(Instant now, const Content& content, Store& store, Output out) {
  switch (file_.step()) {
    case FileWriterState::busy:
    case FileWriterState::synced: return false;
    case FileWriterState::closed: create(content, store, out); return false;
    case FileWriterState::full:
      if (retry_at_ == kNever) retry_at_ = now + kNoSpaceRetryDelay;
      if (now >= retry_at_) create(content, store, out);
      return false;
    case FileWriterState::open: break;
  }
  for (u64 i = 0; i < store.bounds().tables_per_step_max && has_unwritten_tables(content); ++i) {
    if (portion_.size() < store.io_chunk_bytes()) encode_next_table(content, store.format());
  }
  if (!has_unwritten_tables(content) && !ended_) {
    content.state.empty() ? encoder_.finish(portion_) : encoder_.state(content.state, portion_);
    ended_ = true;
  }
  if (file_.position() + portion_.size() > file_.size()) {
    // The keydir outgrew the preallocated file. Start over with a larger one.
    store.discard(file_.file());
    begin();
    return true;
  }
  if (!portion_.empty() && (ended_ || portion_.size() >= store.io_chunk_bytes())) {
    encoder_.flush(portion_);
    file_.write(portion_, out);
    return false;
  }
  if (ended_) file_.sync(out);
  return !ended_;
}

}  // namespace snowflk::bitcask
