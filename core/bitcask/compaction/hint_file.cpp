#include "core/bitcask/compaction/hint_file.hpp"

#include "core/bitcask/keys/records.hpp"

namespace snowflk::bitcask {
namespace {

constexpr Duration kRetry = milliseconds(100);

/// Returns the table of expiry times, or null if no key has one.
const Keydir* deadlines_of(const HintFile::Content& content) {
  return content.deadlines != nullptr && content.deadlines->size() != 0 ? content.deadlines
                                                                        : nullptr;
}

// Upper bound on the encoded size of `keys`, including the chunk headers.
u64 bytes_of_rows(const Keydir& keys) {
  const u64 rows = keys.size() * kHintRowBytes + keys.key_bytes_bound();
  return rows + (rows / kChunkBytes + keys.tables() + 3) * kChunkHeadBytes;
}

}  // namespace

u64 HintFile::bytes_for(const Content& content) {
  const Keydir* rows = deadlines_of(content);
  const u64 deadlines = rows != nullptr ? bytes_of_rows(*rows) : 0;
  return bytes_of_rows(content.keys) + deadlines + content.state.size();
}

void HintFile::begin() {
  file_.close();
  portion_.clear();
  retry_at_ = kNever;
}

void HintFile::drop(Store& store) {
  if (file_.step() != FileStep::closed) store.discard(file_.file());
  begin();
}

void HintFile::create(const Content& content, Store& store, Output out) {
  const u64 number = store.take_number();
  encoder_ = HintEncoder{number};
  table_ = deadline_table_ = 0;
  rows_ = 0;
  ended_ = false;
  retry_at_ = kNever;
  u64 bytes = bytes_for(content);
  // Leave space for keys that are added during the write.
  if (content.changed != nullptr && !store.is_quiet()) bytes += bytes / 4;
  file_.create({FileKind::hint, number}, align_up(bytes, kBlockBytes), out);
}

/// Whether keydir tables remain to be written. Tables created by a split after encoding has
/// finished hold no rows that this hint needs.
bool HintFile::has_tables(const Content& content) const {
  if (ended_) return false;
  const Keydir* deadlines = deadlines_of(content);
  return table_ < content.keys.tables_end() ||
         (deadlines != nullptr && deadline_table_ < deadlines->tables_end());
}

void HintFile::add_table(const Content& content, u16 format) {
  if (table_ == content.keys.tables_end()) {
    deadline_table_ = content.deadlines->for_each_in(deadline_table_, [&](Bytes key, u64 deadline) {
      encoder_.row(key, deadline, portion_, ChunkKind::deadlines);
      rows_ += 1;
    });
    return;
  }
  table_ = content.keys.for_each_in(table_, [&](Bytes key, u64 place) {
    if (content.changed != nullptr && content.changed->find(key)) return;
    const bool as_it_is = format >= kSizedFormat || !Records::is_placed(place);
    encoder_.row(key, as_it_is ? place : without_small_length(place), portion_);
    rows_ += 1;
  });
}

bool HintFile::go_on(Instant now, const Content& content, Store& store, Output out) {
  switch (file_.step()) {
    case FileStep::busy:
    case FileStep::synced: return false;
    case FileStep::closed: create(content, store, out); return false;
    case FileStep::full:
      if (retry_at_ == kNever) retry_at_ = now + kRetry;
      if (now >= retry_at_) create(content, store, out);
      return false;
    case FileStep::open: break;
  }
  for (u64 i = 0; i < store.bounds().tables_per_step_max && has_tables(content); ++i) {
    if (portion_.size() < store.portion_bytes()) add_table(content, store.format());
  }
  if (!has_tables(content) && !ended_) {
    content.state.empty() ? encoder_.finish(portion_) : encoder_.state(content.state, portion_);
    ended_ = true;
  }
  if (file_.position() + portion_.size() > file_.size()) {
    // The keydir outgrew the preallocated file. Start over with a larger one.
    store.discard(file_.file());
    begin();
    return true;
  }
  if (!portion_.empty() && (ended_ || portion_.size() >= store.portion_bytes())) {
    encoder_.flush(portion_);
    file_.write(portion_, out);
    return false;
  }
  if (ended_) file_.sync(out);
  return !ended_;
}

}  // namespace snowflk::bitcask
