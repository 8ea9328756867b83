#include "core/bitcask/compaction/hint_file.hpp"

#include "core/bitcask/keys/records.hpp"

namespace snowflk::bitcask {
namespace {

constexpr Duration kNoSpaceRetryDelay = milliseconds(100);

/// Returns the table of expiry times, or null if no key has one.
const Keydir* expiries_of(const HintFileWriter::Content& content) {
  return content.expiries != nullptr && content.expiries->size() != 0 ? content.expiries : nullptr;
}

// Upper bound on the encoded size of `keys`, including the chunk headers.
u64 max_encoded_row_bytes(const Keydir& keys) {
  const u64 rows = keys.size() * kHintRowBytes + keys.key_bytes_bound();
  return rows + (rows / kChunkBytes + keys.tables() + 3) * kChunkHeaderBytes;
}

}  // namespace

u64 HintFileWriter::max_file_size(const Content& content) {
  const Keydir* rows = expiries_of(content);
  const u64 expiries = rows != nullptr ? max_encoded_row_bytes(*rows) : 0;
  return max_encoded_row_bytes(content.keys) + expiries + content.state.size();
}

void HintFileWriter::begin() {
  file_.close();
  unwritten_output_.clear();
  retry_at_ = kNever;
}

void HintFileWriter::drop(Store& store) {
  if (file_.step() != FileWriterState::closed) store.discard(file_.file());
  begin();
}

void HintFileWriter::create(const Content& content, Store& store, Output out) {
  const u64 number = store.allocate_file_number();
  encoder_ = HintEncoder{number};
  next_keydir_table_ = next_expiry_table_ = 0;
  written_row_count_ = 0;
  all_content_encoded_ = false;
  retry_at_ = kNever;
  u64 bytes = max_file_size(content);
  // Leave space for keys that are added during the write.
  if (content.changed != nullptr && !store.is_log_idle()) bytes += bytes / 4;
  file_.create({FileKind::hint, number}, align_up(bytes, kBlockBytes), out, content.headroom);
}

/// Whether keydir tables remain to be written. A table that splits after encoding has finished is
/// ignored, because its keys were already written.
bool HintFileWriter::has_unwritten_tables(const Content& content) const {
  if (all_content_encoded_) return false;
  const Keydir* expiries = expiries_of(content);
  return next_keydir_table_ < content.keys.table_number_limit() ||
         (expiries != nullptr && next_expiry_table_ < expiries->table_number_limit());
}

void HintFileWriter::encode_next_table(const Content& content) {
  if (next_keydir_table_ == content.keys.table_number_limit()) {
    next_expiry_table_ =
        content.expiries->for_each_in(next_expiry_table_, [&](Bytes key, u64 deadline) {
          encoder_.row(key, deadline, unwritten_output_, ChunkKind::expiries);
          written_row_count_ += 1;
        });
    return;
  }
  next_keydir_table_ =
      content.keys.for_each_in(next_keydir_table_, [&](Bytes key, u64 packed_location) {
        if (content.changed != nullptr && content.changed->find(key)) return;
        encoder_.row(key, packed_location, unwritten_output_);
        written_row_count_ += 1;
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
    if (unwritten_output_.size() < store.io_chunk_bytes()) {
      encode_next_table(content);
    }
  }
  if (!has_unwritten_tables(content) && !all_content_encoded_) {
    content.state.empty() ? encoder_.finish(unwritten_output_)
                          : encoder_.state(content.state, unwritten_output_);
    all_content_encoded_ = true;
  }
  if (file_.position() + unwritten_output_.size() > file_.size()) {
    // The keydir outgrew the preallocated file. Start over with a larger one.
    store.discard(file_.file());
    begin();
    return true;
  }
  if (!unwritten_output_.empty() &&
      (all_content_encoded_ || unwritten_output_.size() >= store.io_chunk_bytes())) {
    encoder_.flush(unwritten_output_);
    file_.write(unwritten_output_, out);
    return false;
  }
  if (all_content_encoded_) file_.sync(out);
  return !all_content_encoded_;
}

}  // namespace snowflk::bitcask
