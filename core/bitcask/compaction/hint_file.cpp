#include "core/bitcask/compaction/hint_file.hpp"

#include "core/bitcask/keys/records.hpp"

namespace snowflk::bitcask {
namespace {

constexpr Duration kRetry = milliseconds(100);

}  // namespace

// A chunk is closed when it is full, so it has one row at least.
u64 HintFile::bytes_for(const Content& content) {
  const u64 rows = content.keys.size() * kHintRowBytes + content.keys.key_bytes_bound();
  const u64 chunks = rows / kChunkBytes + content.keys.tables() + 3;
  return rows + content.state.size() + chunks * kChunkHeadBytes;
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
  table_ = 0;
  rows_ = 0;
  ended_ = false;
  retry_at_ = kNever;
  u64 bytes = bytes_for(content);
  // Keys may be added meanwhile.
  if (content.changed != nullptr && !store.is_quiet()) bytes += bytes / 4;
  file_.create({FileKind::hint, number}, align_up(bytes, kBlockBytes), out);
}

void HintFile::add_table(const Content& content, u16 format) {
  content.keys.for_each_in(table_, [&](Bytes key, u64 place) {
    if (content.changed != nullptr && content.changed->find(key)) return;
    const bool as_it_is = format >= kSizedFormat || !Records::is_placed(place);
    encoder_.row(key, as_it_is ? place : without_small_length(place), portion_);
    rows_ += 1;
  });
  table_ += 1;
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
  for (u64 i = 0; i < store.bounds().tables_per_step_max && table_ < content.keys.tables(); ++i) {
    if (portion_.size() < store.portion_bytes()) add_table(content, store.format());
  }
  if (table_ == content.keys.tables() && !ended_) {
    if (rows_ == 0 && content.state.empty()) encoder_.no_rows(portion_);
    encoder_.finish(portion_);
    if (!content.state.empty()) encoder_.state(content.state, portion_);
    ended_ = true;
  }
  if (file_.position() + portion_.size() > file_.size()) {
    // Many keys were added meanwhile: a larger file is made.
    store.discard(file_.file());
    begin();
    return true;
  }
  if (!portion_.empty() && (ended_ || portion_.size() >= store.portion_bytes())) {
    encoder_.finish(portion_);
    file_.write(portion_, out);
    return false;
  }
  if (ended_) file_.sync(out);
  return !ended_;
}

}  // namespace snowflk::bitcask
