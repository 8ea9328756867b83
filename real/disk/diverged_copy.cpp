#include "real/disk/diverged_copy.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <filesystem>

#include "real/disk/file_table.hpp"
#include "real/disk/type_file.hpp"

namespace snowflk::real {
namespace {

namespace fs = std::filesystem;

Result<void> sync_path(const fs::path& path) {
  const Fd fd{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (!fd.open() || ::fsync(fd.get()) != 0) return fail_errno("sync " + path.string());
  return {};
}

/// Data files are linked, because a rebuild only removes them. It overwrites the small files.
Result<void> copy_files(const Directory& directory, std::span<const bitcask::FoundFile> files,
                        const fs::path& target) {
  const fs::path source{directory.path()};
  fs::create_directory(target, source);
  for (const auto& [file, size] : files) {
    if (file.kind == bitcask::FileKind::reserve) continue;
    const std::string name = bitcask::file_name(file);
    if (bitcask::uses_shared_file_numbers(file.kind)) {
      fs::create_hard_link(source / name, target / name);
    } else {
      fs::copy_file(source / name, target / name);
    }
  }
  for (const char* name : {kTypeFile, kProtectionFile}) {
    if (fs::exists(source / name)) fs::copy_file(source / name, target / name);
  }
  const Fd marker{
      ::open((target / kBackupMarkerFile).c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, kFileMode)};
  if (!marker.open()) return fail_errno("write " + (target / kBackupMarkerFile).string());
  for (const fs::directory_entry& entry : fs::directory_iterator{target}) {
    if (auto synced = sync_path(entry.path()); !synced) return synced;
  }
  return sync_path(target);
}

}  // namespace

std::string diverged_copy_path(const Directory& directory) {
  return fs::path{directory.path()} / "diverged";
}

Result<void> keep_diverged_copy(const Directory& directory) {
  const auto files = directory.files();
  if (!files) return std::unexpected{files.error()};
  const fs::path copy = diverged_copy_path(directory);
  const fs::path partial = copy.string() + ".new";
  u64 bytes = 0;
  for (const bitcask::FoundFile& found : *files) bytes += found.size;
  Result<void> result;
  try {
    fs::remove_all(partial);
    // The linked files stay allocated beside the leader's snapshot, which needs space to merge.
    if (fs::space(directory.path()).available < 2 * bytes) {
      return fail("the disk lacks the space for both a copy and the leader's snapshot");
    }
    result = copy_files(directory, *files, partial);
    if (result) {
      fs::remove_all(copy);
      fs::rename(partial, copy);
      return sync_path(directory.path());
    }
  } catch (const fs::filesystem_error& error) {
    result = fail(error.what());
  }
  std::error_code ignored;
  fs::remove_all(partial, ignored);
  return result;
}

}  // namespace snowflk::real
