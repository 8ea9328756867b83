#include "core/bitcask/compaction/hint_copies.hpp"

#include <algorithm>
#include <utility>

namespace snowflk::bitcask {

std::optional<ManifestFile> HintCopyVerifier::make_progress(const Store& store, Output out) {
  while (!hints_.empty() && !hint_.busy() && !copy_.busy()) {
    const ManifestFile hint = hints_.back();
    const bool in_manifest = store.manifest().contains_hint(hint);
    const bool chunk_differs = length_ != 0 && as_text(hint_.bytes()) != as_text(copy_.bytes());
    offset_ += length_;
    if (in_manifest && !chunk_differs && offset_ < hint.bytes) {
      length_ = std::min(store.io_chunk_bytes(), hint.bytes - offset_);
      hint_.begin({FileKind::hint, hint.number}, offset_, length_, out);
      copy_.begin({FileKind::hint_copy, hint.number}, offset_, length_, out);
      continue;
    }
    hints_.pop_back();
    abandon_reads();
    if (in_manifest && chunk_differs) return hint;
  }
  return std::nullopt;
}

bool HintCopyVerifier::on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Output out) {
  return hint_.on_read(id, bytes, out) || copy_.on_read(id, bytes, out);
}

void HintCopyVerifier::abandon_reads() {
  offset_ = length_ = 0;
  hint_ = copy_ = {};
}

void HintCopies::make_progress(std::span<const FoundFile> files, bool may_start_copy, Store& store,
                               Output out) {
  if (active() && !reader_.busy()) advance_copy(store, out);
  if (active()) return;
  if (!std::exchange(surveyed_, true)) find_existing_copies(files, store);
  if (planned_after_ != store.snapshots()) plan_copies(files, store);
  if (const auto hint = may_start_copy ? check_.make_progress(store, out) : std::nullopt) {
    faulty_.push_back(*hint);
    lacking_.push_back(*hint);
  }
  if (!may_start_copy || lacking_.empty()) return;
  decoder_ = HintDecoder{lacking_.back().number};
  // Write under a temporary file number that matches no hint, so that a partial copy is never read
  // and is cleaned up after a crash.
  file_.create({FileKind::hint_copy, store.allocate_file_number()}, lacking_.back().bytes, out);
}

void HintCopies::plan_copies(std::span<const FoundFile> files, Store& store) {
  planned_after_ = store.snapshots();
  lacking_ = store.durable_manifest().hints;
  for (const auto& [file, size] : files) {
    if (file.kind != FileKind::hint_copy) continue;
    const auto hint = std::ranges::find(lacking_, file.number, &ManifestFile::number);
    if (hint == lacking_.end()) {
      store.discard(file);
    } else if (hint->bytes == size && std::ranges::find(faulty_, *hint) == faulty_.end()) {
      lacking_.erase(hint);
    }
  }
}

void HintCopies::advance_copy(const Store& store, Output out) {
  const ManifestFile hint = lacking_.back();
  switch (file_.step()) {
    case FileWriterState::closed:
    case FileWriterState::busy: return;
    case FileWriterState::full: return end_copy();
    case FileWriterState::open:
      if (file_.position() == hint.bytes) return file_.sync(out);
      return reader_.begin({FileKind::hint, hint.number}, file_.position(),
                           std::min(store.io_chunk_bytes(), hint.bytes - file_.position()), out);
    case FileWriterState::synced:
      if (file_.file().number != hint.number) {
        return file_.rename({FileKind::hint_copy, hint.number}, out);
      }
      if (std::erase(faulty_, hint) != 0) {
        out.events.emplace_back(FileRepaired{FileKind::hint_copy, hint.number});
      }
      return end_copy();
  }
}

void HintCopies::find_existing_copies(std::span<const FoundFile> files, const Store& store) {
  for (const ManifestFile& hint : store.durable_manifest().hints) {
    if (has_file(files, {FileKind::hint_copy, hint.number}, hint.bytes)) {
      check_.add(hint);
    } else {
      faulty_.push_back(hint);
    }
  }
}

void HintCopies::abandon_work() {
  planned_after_ = UINT64_MAX;
  reader_ = {};
  file_ = {};
  check_.abandon_reads();
}

void HintCopies::end_copy() {
  file_.close();
  lacking_.pop_back();
}

ReadStatus HintCopies::on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Store& store,
                               Output out) {
  if (check_.on_read(id, bytes, out)) return ReadStatus::taken;
  if (!reader_.on_read(id, bytes, out)) return ReadStatus::not_mine;
  if (reader_.busy()) return ReadStatus::taken;
  const ManifestFile hint = lacking_.back();
  std::vector<std::byte> chunk{reader_.bytes().begin(), reader_.bytes().end()};
  const bool is_last_chunk = file_.position() + chunk.size() == hint.bytes;
  if (decoder_.check(chunk, is_last_chunk)) {
    file_.write(chunk, out);
    return ReadStatus::taken;
  }
  store.discard(file_.file());
  end_copy();
  // The hint may have been removed meanwhile.
  return store.manifest().contains_hint(hint) ? ReadStatus::corruption : ReadStatus::taken;
}

}  // namespace snowflk::bitcask
