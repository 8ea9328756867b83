#include "tools/cli/data/data_directory.hpp"

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <algorithm>

#include "core/kv/service.hpp"
#include "core/typed/description.hpp"
#include "real/disk/file_table.hpp"
#include "real/disk/type_file.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/base/user_code.hpp"

namespace snowflk::tools {
namespace {

/// Raises the limit of open files. Returns how many a directory may keep open: a copy has two
/// directories, and files that it writes.
std::size_t kept_open_max() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return 0;
  const rlimit raised{.rlim_cur = limit.rlim_max, .rlim_max = limit.rlim_max};
  if (::setrlimit(RLIMIT_NOFILE, &raised) == 0) limit = raised;
  constexpr rlim_t kOthers = real::FileTable::kOpenMax + 16;
  return (std::max(limit.rlim_cur, kOthers) - kOthers) / 2;
}

real::Fd open_to_read(const std::string& directory, bitcask::FileId file) {
  const std::string path = real::path_of(directory, file);
  return real::Fd{::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC)};
}

}  // namespace

std::expected<DataDirectory, FileProblem> DataDirectory::open(const std::string& path) {
  const auto problem = [&](Exit exit, const std::string& what) {
    return std::unexpected{FileProblem{.exit = exit, .sentence = path + ": " + what}};
  };
  const auto failed = [](const real::Failure& failure) {
    return std::unexpected{FileProblem{.exit = Exit::environment, .sentence = failure.text}};
  };
  const auto names = real::names_in(path);
  if (!names && (names.error().error == ENOENT || names.error().error == ENOTDIR)) {
    return problem(Exit::usage, "not a directory");
  }
  if (!names) return failed(names.error());
  if (const auto type = real::check_type_is_readable(path); !type) return failed(type.error());
  DataDirectory directory;
  directory.path_ = path;
  const std::size_t open_max = kept_open_max();
  for (const std::string& name : *names) {
    const auto file = bitcask::parse_file_name(name);
    if (!file || file->kind == bitcask::FileKind::reserve) continue;
    real::Fd fd = open_to_read(path, *file);
    if (!fd.open() && errno == ENOENT) continue;
    struct stat status{};
    if (!fd.open() || ::fstat(fd.get(), &status) != 0) {
      return failed(real::system_failure("open " + real::path_of(path, *file)));
    }
    // A numbered file can safely be reopened later: its name is never reused for another file.
    if (directory.files_.size() >= open_max && bitcask::is_numbered(file->kind)) fd.reset();
    directory.files_.emplace(*file, File{std::move(fd), static_cast<u64>(status.st_size)});
  }
  if (directory.files_.empty()) return problem(Exit::usage, "it holds no files of a node");
  const auto other =
      typed::program_difference(served().type(), real::read_type(path), typed::Growth::allowed);
  if (other) return problem(Exit::usage, *other);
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
  const real::Fd& kept = found->second.fd;
  const real::Fd opened = kept.open() ? real::Fd{} : open_to_read(path_, file);
  const int fd = kept.open() ? kept.get() : opened.get();
  const auto got = fd < 0 ? std::unexpected{errno} : real::read_whole(fd, buffer_, offset);
  if (got) return Bytes{buffer_}.first(*got);
  if (!failure_) {
    failure_ = {Exit::environment, real::read_failure(path_, file, offset, got.error()).text};
  }
  return std::unexpected{bitcask::DiskError::io};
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
  const bitcask::FileId named{bitcask::FileKind::manifest, meta.manifest};
  const u64 size = std::min(size_of(named).value_or(0), bitcask::kManifestBytesMax);
  const Bytes bytes = read(named, 0, size).value_or(Bytes{});
  auto found = bitcask::decode_manifest(bytes);
  if (!found || bitcask::manifest_crc(bytes) != meta.manifest_crc) return std::nullopt;
  return *std::move(found);
}

u64 DataDirectory::id() {
  const auto stored = ids();
  const auto listed = manifest(meta().meta);
  return stored && listed ? bitcask::own_id(*stored, listed->members) : 0;
}

bitcask::Recovery DataDirectory::recover() {
  const bitcask::Identity identity = meta().meta.identity;
  bitcask::StoreOptions options;  // for the node that the directory belongs to
  options.cluster = identity.cluster;
  options.node = identity.node;
  options.directory = id();
  std::vector<bitcask::FoundFile> found;
  for (const auto& [file, opened] : files_) found.push_back({file, opened.size});
  bitcask::DiskRequests requests;
  std::vector<bitcask::Event> events;
  bitcask::Recovery recovery;
  recovery.start(options, found, {requests, events});
  while (!requests.reads().empty()) {
    const bitcask::DiskRead next = requests.reads().front();  // It asks for one at a time.
    requests.clear();
    recovery.on_read(read(next.file, next.offset, next.length), {requests, events});
  }
  return recovery;
}

std::optional<bitcask::DirectoryIds> DataDirectory::ids() {
  std::optional<bitcask::DirectoryIds> newest;
  for (u64 number = 0; number < bitcask::kIdsFiles; ++number) {
    const auto bytes = read({bitcask::FileKind::ids, number}, 0, bitcask::kIdsFileBytes);
    auto found = bytes ? bitcask::decode_ids(*bytes) : std::nullopt;
    if (found && (!newest || found->generation > newest->generation)) newest = std::move(found);
  }
  return newest;
}

void warn_of_state(const std::optional<bitcask::DirectoryIds>& ids) {
  if (!ids || (!ids->differs && ids->doubt == 0)) return;
  complain(ids->differs ? "warning: the state of this node differs from that of the majority. It "
                          "holds wrong data, and serves nothing until the leader has rebuilt it"
                        : "warning: the state of this node is in doubt. It has differed from that "
                          "of another member, and may hold wrong data");
}

}  // namespace snowflk::tools
