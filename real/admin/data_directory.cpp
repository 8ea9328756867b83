#include "real/admin/data_directory.hpp"

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <algorithm>

#include "core/typed/description.hpp"
#include "real/disk/file_table.hpp"
#include "real/disk/type_file.hpp"

namespace snowflk::real {
namespace {

/// Raises the open file limit, and returns how many files one directory may keep open. A copy needs
/// descriptors for two directories and for the files it writes.
std::size_t open_file_budget() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return 0;
  const rlimit raised_limit{.rlim_cur = limit.rlim_max, .rlim_max = limit.rlim_max};
  if (::setrlimit(RLIMIT_NOFILE, &raised_limit) == 0) limit = raised_limit;
  constexpr rlim_t kReservedDescriptors = FileTable::kOpenFilesMax + 16;
  return (std::max(limit.rlim_cur, kReservedDescriptors) - kReservedDescriptors) / 2;
}

Fd open_to_read(const std::string& directory, bitcask::FileId file) {
  const std::string path = path_of(directory, file);
  return Fd{::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC)};
}

}  // namespace

AdminResult<DataDirectory> DataDirectory::open(const std::string& path) {
  const auto names = list_directory(path);
  if (!names && (names.error().error == ENOENT || names.error().error == ENOTDIR)) {
    return admin_error(AdminError::bad_argument, path + ": not a directory");
  }
  if (!names) return admin_error(AdminError::io, names.error().text);
  const auto type = check_type_is_readable(path);
  if (!type) return admin_error(AdminError::io, type.error().text);
  DataDirectory directory;
  directory.path_ = path;
  const std::size_t open_files_max = open_file_budget();
  for (const std::string& name : *names) {
    const auto file = bitcask::parse_file_name(name);
    if (!file || file->kind == bitcask::FileKind::reserve) continue;
    Fd fd = open_to_read(path, *file);
    if (!fd.open() && errno == ENOENT) continue;
    struct stat status{};
    if (!fd.open() || ::fstat(fd.get(), &status) != 0) {
      return admin_error(AdminError::io, system_failure("open " + path_of(path, *file)).text);
    }
    // A numbered file can safely be reopened later: its name is never reused for another file.
    if (directory.files_.size() >= open_files_max &&
        bitcask::uses_shared_file_numbers(file->kind)) {
      fd.reset();
    }
    directory.files_.emplace(*file, File{std::move(fd), static_cast<u64>(status.st_size)});
  }
  if (directory.files_.empty()) {
    return admin_error(AdminError::bad_argument, path + ": not a snowflk data directory");
  }
  return directory;
}

AdminResult<DataDirectory> DataDirectory::open(const std::string& path, const AnyType* type) {
  auto directory = open(path);
  if (!directory) return directory;
  const auto mismatch =
      typed::type_mismatch(type, read_type(path), typed::SchemaExtensionPolicy::allowed);
  if (mismatch) return admin_error(AdminError::bad_argument, path + ": " + *mismatch);
  return directory;
}

std::optional<u64> DataDirectory::size_of(bitcask::FileId file) const {
  const auto found = files_.find(file);
  return found == files_.end() ? std::nullopt : std::optional{found->second.size};
}

std::expected<Bytes, bitcask::DiskError> DataDirectory::read(bitcask::FileId file, u64 offset,
                                                             u64 length) {
  const auto found = files_.find(file);
  if (found == files_.end()) return std::unexpected{bitcask::DiskError::io};
  buffer_.resize(length);
  const Fd& cached_fd = found->second.fd;
  const Fd temporary_fd = cached_fd.open() ? Fd{} : open_to_read(path_, file);
  const int fd = cached_fd.open() ? cached_fd.get() : temporary_fd.get();
  const auto bytes_read = fd < 0 ? std::unexpected{errno} : pread_fully(fd, buffer_, offset);
  if (bytes_read) return Bytes{buffer_}.first(*bytes_read);
  if (!failure_) {
    failure_ = {AdminError::io, read_failure(path_, file, offset, bytes_read.error()).text};
  }
  return std::unexpected{bitcask::DiskError::io};
}

std::vector<bitcask::FoundFile> DataDirectory::files() const {
  std::vector<bitcask::FoundFile> found;
  for (const auto& [file, open_file] : files_) found.push_back({file, open_file.size});
  return found;
}

bitcask::MetaChoice DataDirectory::meta() {
  bitcask::MetaSlots slots;
  for (u64 number = 0; number < bitcask::kMetaFiles; ++number) {
    const auto bytes = read({bitcask::FileKind::meta, number}, 0, bitcask::kMetaBytes);
    bitcask::read_meta_file(bytes.value_or(Bytes{}), number, slots);
  }
  return bitcask::choose_meta(slots);
}

std::optional<bitcask::Manifest> DataDirectory::manifest(const bitcask::Meta& meta) {
  const bitcask::FileId manifest_file{bitcask::FileKind::manifest, meta.manifest};
  const u64 size = std::min(size_of(manifest_file).value_or(0), bitcask::kManifestBytesMax);
  const Bytes bytes = read(manifest_file, 0, size).value_or(Bytes{});
  auto found = bitcask::decode_manifest(bytes);
  if (!found || bitcask::manifest_crc(bytes) != meta.manifest_crc) return std::nullopt;
  return *std::move(found);
}

u64 DataDirectory::id() {
  const auto stored = ids();
  const auto current_manifest = manifest(meta().meta);
  return stored && current_manifest ? bitcask::own_directory_id(*stored, current_manifest->members)
                                    : 0;
}

bitcask::Recovery DataDirectory::recover() {
  const bitcask::Identity identity = meta().meta.identity;
  bitcask::StoreOptions options;  // for the node that the directory belongs to
  options.cluster = identity.cluster;
  options.node = identity.node;
  options.directory = id();
  bitcask::DiskRequests requests;
  std::vector<bitcask::Event> events;
  bitcask::Recovery recovery;
  recovery.start(options, files(), {requests, events});
  while (!requests.reads().empty()) {
    const bitcask::DiskRead next = requests.reads().front();  // Recovery issues one read at a time.
    requests.clear();
    recovery.on_read(read(next.file, next.offset, next.length), {requests, events});
  }
  return recovery;
}

std::optional<bitcask::DirectoryIds> DataDirectory::ids() {
  std::optional<bitcask::DirectoryIds> newest;
  for (u64 number = 0; number < bitcask::kIdsFiles; ++number) {
    const auto bytes = read({bitcask::FileKind::ids, number}, 0, bitcask::kIdsFileBytes);
    auto found = bytes ? bitcask::decode_directory_ids(*bytes) : std::nullopt;
    if (found && (!newest || found->generation > newest->generation)) newest = std::move(found);
  }
  return newest;
}

}  // namespace snowflk::real
