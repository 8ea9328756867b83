#include "core/node/snapshot/install_checkpoint.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/base/assert.hpp"
#include "core/bitcask/format/hint.hpp"

namespace snowflk::node {
namespace {

// A checkpoint is a sequence of u64 fields:
//   0 | sender | index | term | next chunk | number of merged files | {file number, size}*
// The leading 0 distinguishes it from a snapshot's state, which begins with a nonzero index.
constexpr std::size_t kCheckpointHeaderFields = 6;
/// Size limit of a checkpoint file; enough to list 500,000 merged files.
constexpr u64 kCheckpointBytesMax = 16ULL << 20;

}  // namespace

std::vector<bitcask::FoundFile> InstallCheckpoint::files() const {
  std::vector<bitcask::FoundFile> all_files;
  all_files.reserve(merged.size() + hints.size());
  for (const auto& entry : merged) {
    all_files.push_back({{bitcask::FileKind::merged, entry.number}, entry.bytes});
  }
  for (const auto& entry : hints) {
    all_files.push_back({{bitcask::FileKind::hint, entry.number}, entry.bytes});
  }
  return all_files;
}

std::vector<std::byte> encode_checkpoint(const InstallCheckpoint& checkpoint) {
  std::vector<u64> words{0,
                         checkpoint.from.value,
                         checkpoint.index.value,
                         checkpoint.term.value,
                         checkpoint.next_part,
                         checkpoint.merged.size()};
  for (const auto& [file, size] : checkpoint.files()) {
    words.push_back(file.number);
    words.push_back(size);
  }
  std::vector<std::byte> bytes(words.size() * sizeof(u64));
  for (std::size_t at = 0; at < words.size(); ++at) {
    bitcask::store_le<u64>(bytes.data() + at * sizeof(u64), words[at]);
  }
  return bytes;
}

std::optional<InstallCheckpoint> decode_checkpoint(Bytes bytes) {
  const std::size_t words = bytes.size() / sizeof(u64);
  if (words < kCheckpointHeaderFields || bytes.size() % (2 * sizeof(u64)) != 0) return std::nullopt;
  const auto word = [&](std::size_t at) {
    return bitcask::load_le<u64>(bytes.data() + at * sizeof(u64));
  };
  InstallCheckpoint checkpoint{.from = {static_cast<u32>(word(1))},
                               .index = {word(2)},
                               .term = {word(3)},
                               .next_part = word(4)};
  if (word(0) != 0 || checkpoint.from.nobody()) return std::nullopt;
  for (std::size_t at = kCheckpointHeaderFields; at < words; at += 2) {
    auto& files = checkpoint.merged.size() < word(5) ? checkpoint.merged : checkpoint.hints;
    files.push_back({.number = word(at), .bytes = word(at + 1)});
  }
  return checkpoint;
}

void CheckpointSearch::begin(std::vector<bitcask::FoundFile> unlisted) {
  unlisted_files_ = std::move(unlisted);
  candidate_file_index_ = unlisted_files_.size();
}

std::optional<InstallCheckpoint> CheckpointSearch::make_progress(bitcask::Store& store,
                                                                 bitcask::Output out) {
  if (reader_.busy()) return std::nullopt;
  auto found =
      candidate_file_index_ < unlisted_files_.size() ? validate_checkpoint() : std::nullopt;
  if (!found && read_next(out)) return std::nullopt;
  if (found) {
    // Sync the checkpoint before the previous one is removed below: it may be only in the page
    // cache. Background disk operations run in order.
    const bitcask::FileId file{bitcask::FileKind::hint, found->file};
    out.disk.issue(bitcask::Lane::background, bitcask::Sync{.file = file});
  }
  for (const bitcask::FoundFile& orphan : unlisted_files_) store.discard(orphan.file);
  *this = {};
  return found;
}

/// Starts reading the next candidate file. Returns false if none is left.
bool CheckpointSearch::read_next(bitcask::Output out) {
  SNOWFLK_ASSERT(!reader_.busy());
  while (candidate_file_index_ > 0) {
    const auto& [file, size] = unlisted_files_[--candidate_file_index_];
    if (file.kind != bitcask::FileKind::hint || size == 0 || size > kCheckpointBytesMax) continue;
    reader_.begin(file, 0, size, out);
    return true;
  }
  return false;
}

/// The checkpoint that was read, if it is valid and all its files exist. Removes those files from
/// unlisted_files_.
std::optional<InstallCheckpoint> CheckpointSearch::validate_checkpoint() {
  SNOWFLK_ASSERT(!reader_.busy());
  SNOWFLK_ASSERT(candidate_file_index_ < unlisted_files_.size());
  const bitcask::FoundFile read = unlisted_files_[candidate_file_index_];
  std::optional<InstallCheckpoint> found;
  bitcask::HintDecoder{read.file.number}.feed(
      reader_.bytes(), [](Bytes, u64) {}, [&](Bytes state) { found = decode_checkpoint(state); });
  if (!found) return std::nullopt;
  found->file = read.file.number;
  std::vector<bitcask::FoundFile> referenced = found->files();
  referenced.push_back(read);
  const auto less = [](const bitcask::FoundFile& a, const bitcask::FoundFile& b) {
    return std::tie(a.file, a.size) < std::tie(b.file, b.size);
  };
  std::ranges::sort(referenced, less);
  // Reject a stale checkpoint, whose files have since been installed or deleted.
  if (!std::ranges::includes(unlisted_files_, referenced, less)) return std::nullopt;
  std::erase_if(unlisted_files_, [&](const auto& entry) {
    return std::ranges::binary_search(referenced, entry, less);
  });
  return found;
}

}  // namespace snowflk::node
