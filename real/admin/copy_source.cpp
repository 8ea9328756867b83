#include "real/admin/copy_source.hpp"

#include "core/bitcask/format/pending.hpp"

namespace snowflk::real {
namespace {

/// Moves from `directory` on success. The error names a file that is corrupt or missing.
std::expected<CopySource, std::string> read_copy_source(DataDirectory& directory) {
  // Read LOG_END first, so that a running node cannot record a batch that the copy will lack.
  const u64 id = directory.id();
  const auto log_end_bytes = directory.read(bitcask::kLogEndFile, 0, bitcask::kLogEndBytes);
  const bitcask::LogEndSlots log_end = bitcask::decode_log_end(log_end_bytes.value_or(Bytes{}), id);
  // PENDING too: an embedded store reuses it once its entries are in the log.
  std::vector<std::byte> pending;
  if (const auto found = bitcask::newest_pending_file(directory.files())) {
    const auto bytes = directory.read(found->file, 0, bitcask::kPendingBytesMax);
    if (!bytes) return std::unexpected{file_name(found->file)};
    pending.assign(bytes->begin(), bytes->end());
  }
  const bitcask::MetaChoice choice = directory.meta();
  if (choice.kind != bitcask::MetaChoice::Kind::found) return std::unexpected{"the metadata"};
  auto manifest = directory.manifest(choice.meta);
  if (!manifest) {
    return std::unexpected{bitcask::file_name({bitcask::FileKind::manifest, choice.meta.manifest})};
  }
  std::erase_if(manifest->segments, [](const auto& row) { return row.is_obsolete_segment; });
  for (const bitcask::FileId file : listed_files(*manifest, directory)) {
    if (!directory.size_of(file)) return std::unexpected{file_name(file)};
  }
  auto ids = directory.ids();
  return CopySource{std::move(directory), choice.meta, std::move(*manifest),
                    std::move(ids),       log_end,     std::move(pending)};
}

}  // namespace

std::vector<bitcask::FileId> listed_files(const bitcask::Manifest& manifest,
                                          const DataDirectory& directory) {
  using bitcask::FileKind;
  std::vector<bitcask::FileId> files;
  for (const auto& row : manifest.segments) files.push_back({FileKind::segment, row.segment});
  for (const auto& file : manifest.merged) files.push_back({FileKind::merged, file.number});
  for (const auto& file : manifest.hints) {
    const bitcask::FileId hint{FileKind::hint, file.number};
    const bitcask::FileId copy{FileKind::hint_copy, file.number};
    if (directory.size_of(hint) || !directory.size_of(copy)) files.push_back(hint);
    if (directory.size_of(copy)) files.push_back(copy);
  }
  return files;
}

std::vector<NodeId> CopySource::members() const {
  if (!ids || ids->members.empty()) return manifest.members;
  std::vector<NodeId> member_ids;
  for (const bitcask::KnownDirectory& row : ids->members) member_ids.push_back(row.member);
  return member_ids;
}

AdminResult<CopySource> CopySource::open(const std::string& path, const AnyType* type) {
  // Retry, because a running node may replace its manifest while the files are being opened.
  constexpr int kSourceOpenAttempts = 20;
  for (int attempt = 1;; ++attempt) {
    auto directory = DataDirectory::open(path, type);
    if (!directory) return std::unexpected{directory.error()};
    auto source = read_copy_source(*directory);
    if (source) return *std::move(source);
    if (attempt < kSourceOpenAttempts) continue;
    if (directory->failure()) return std::unexpected{*directory->failure()};
    return admin_error(AdminError::corruption,
                       path + ": " + source.error() + " is damaged or missing");
  }
}

}  // namespace snowflk::real
