#include "core/node/hint_copies.hpp"

#include <algorithm>

namespace snowflk::node {

void HintCopies::go_on(std::span<const bitcask::FoundFile> files, bool may_begin,
                       bitcask::Store& store, bitcask::Output out) {
  if (active() && !reader_.busy()) copy(store, out);
  if (active()) return;
  if (planned_after_ != store.snapshots()) plan(files, store);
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
    } else if (hint->bytes == size) {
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
      if (file_.file().number == hint.number) return end_copy();
      return file_.rename({bitcask::FileKind::hint_copy, hint.number}, out);
  }
}

void HintCopies::end_copy() {
  file_.close();
  lacking_.pop_back();
}

bool HintCopies::on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
                         bitcask::Store& store, bitcask::Output out) {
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
