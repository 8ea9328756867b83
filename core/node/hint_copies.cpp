#include "core/node/hint_copies.hpp"

#include <algorithm>
#include <utility>

namespace snowflk::node {

std::optional<bitcask::ManifestFile> CopyCheck::go_on(const bitcask::Store& store,
                                                      bitcask::Output out) {
  while (!hints_.empty() && !hint_.busy() && !copy_.busy()) {
    const bitcask::ManifestFile hint = hints_.back();
    const bool counts = store.manifest().lists(hint);
    const bool differs = length_ != 0 && !std::ranges::equal(hint_.bytes(), copy_.bytes());
    offset_ += length_;
    if (counts && !differs && offset_ < hint.bytes) {
      length_ = std::min(store.portion_bytes(), hint.bytes - offset_);
      hint_.begin({bitcask::FileKind::hint, hint.number}, offset_, length_, out);
      copy_.begin({bitcask::FileKind::hint_copy, hint.number}, offset_, length_, out);
      continue;
    }
    hints_.pop_back();
    forget_reads();
    if (counts && differs) return hint;
  }
  return std::nullopt;
}

void CopyCheck::on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
                        bitcask::Output out) {
  if (!hint_.on_read(id, bytes, out)) copy_.on_read(id, bytes, out);
}

void CopyCheck::forget_reads() {
  offset_ = length_ = 0;
  hint_ = copy_ = {};
}

void HintCopies::go_on(std::span<const bitcask::FoundFile> files, bool may_begin,
                       bitcask::Store& store, bitcask::Output out) {
  if (active() && !reader_.busy()) copy(store, out);
  if (active()) return;
  if (!std::exchange(surveyed_, true)) survey(files, store);
  if (planned_after_ != store.snapshots()) plan(files, store);
  if (const auto hint = may_begin ? check_.go_on(store, out) : std::nullopt) {
    faulty_.push_back(*hint);
    lacking_.push_back(*hint);
  }
  if (!may_begin || lacking_.empty()) return;
  decoder_ = bitcask::HintDecoder{lacking_.back().number};
  // No hint has this number. So a part of a copy is never read, and is removed after a crash.
  file_.create({bitcask::FileKind::hint_copy, store.take_number()}, lacking_.back().bytes, out);
}

void HintCopies::plan(std::span<const bitcask::FoundFile> files, bitcask::Store& store) {
  planned_after_ = store.snapshots();
  lacking_ = store.counted().hints;
  for (const auto& [file, size] : files) {
    if (file.kind != bitcask::FileKind::hint_copy) continue;
    const auto hint = std::ranges::find(lacking_, file.number, &bitcask::ManifestFile::number);
    if (hint == lacking_.end()) {
      store.discard(file);
    } else if (hint->bytes == size && std::ranges::find(faulty_, *hint) == faulty_.end()) {
      lacking_.erase(hint);
    }
  }
}

void HintCopies::copy(const bitcask::Store& store, bitcask::Output out) {
  const bitcask::ManifestFile hint = lacking_.back();
  switch (file_.step()) {
    case bitcask::FileStep::closed:
    case bitcask::FileStep::busy: return;
    case bitcask::FileStep::full: return end_copy();
    case bitcask::FileStep::open:
      if (file_.position() == hint.bytes) return file_.sync(out);
      return reader_.begin({bitcask::FileKind::hint, hint.number}, file_.position(),
                           std::min(store.portion_bytes(), hint.bytes - file_.position()), out);
    case bitcask::FileStep::synced:
      if (file_.file().number != hint.number) {
        return file_.rename({bitcask::FileKind::hint_copy, hint.number}, out);
      }
      if (std::erase(faulty_, hint) != 0) {
        out.events.emplace_back(bitcask::FileMended{bitcask::FileKind::hint_copy, hint.number});
      }
      return end_copy();
  }
}

void HintCopies::survey(std::span<const bitcask::FoundFile> files, const bitcask::Store& store) {
  for (const bitcask::ManifestFile& hint : store.counted().hints) {
    if (has_file(files, {bitcask::FileKind::hint_copy, hint.number}, hint.bytes)) {
      check_.add(hint);
    } else {
      faulty_.push_back(hint);
    }
  }
}

void HintCopies::forget_work() {
  planned_after_ = UINT64_MAX;
  reader_ = {};
  file_ = {};
  check_.forget_reads();
}

void HintCopies::end_copy() {
  file_.close();
  lacking_.pop_back();
}

bool HintCopies::on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
                         bitcask::Store& store, bitcask::Output out) {
  check_.on_read(id, bytes, out);
  if (!reader_.on_read(id, bytes, out) || reader_.busy()) return false;
  const bitcask::ManifestFile hint = lacking_.back();
  std::vector<std::byte> portion{reader_.bytes().begin(), reader_.bytes().end()};
  const bool ends = file_.position() + portion.size() == hint.bytes;
  if (decoder_.check(portion, ends)) {
    file_.write(portion, out);
    return false;
  }
  store.discard(file_.file());
  end_copy();
  return store.manifest().lists(hint);  // Otherwise it was removed meanwhile.
}

}  // namespace snowflk::node
