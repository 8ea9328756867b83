#include "tools/data_directory.hpp"

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <filesystem>

#include "core/kv/service.hpp"
#include "core/typed/description.hpp"
#include "real/file_table.hpp"
#include "real/type_file.hpp"

namespace snowflk::tools {

std::expected<DataDirectory, FileProblem> DataDirectory::open(const std::string& path) {
  const auto problem = [&](Exit exit, const std::string& what) {
    return std::unexpected{FileProblem{.exit = exit, .sentence = path + ": " + what}};
  };
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return problem(Exit::usage, "not a directory");
  if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
  DataDirectory directory;
  directory.path_ = path;
  std::filesystem::directory_iterator at{path, error};
  for (; !error && at != std::filesystem::directory_iterator{}; at.increment(error)) {
    const std::string name = at->path().filename().string();
    const auto file = bitcask::parse_file_name(name);
    if (!file || file->kind == bitcask::FileKind::reserve) continue;
    real::Fd fd{::open(at->path().c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC)};
    if (!fd.open() && errno == ENOENT) continue;
    struct stat status{};
    if (!fd.open() || ::fstat(fd.get(), &status) != 0) {
      return problem(Exit::environment, real::system_failure("open " + name).text);
    }
    directory.files_.emplace(*file, File{std::move(fd), static_cast<u64>(status.st_size)});
  }
  if (error) return problem(Exit::environment, error.message());
  if (directory.files_.empty()) return problem(Exit::usage, "it holds no files of a node");
  const auto other =
      typed::difference(kv::served().description(), real::read_type(path), typed::Growth::allowed);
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
  const auto got = real::read_whole(found->second.fd.get(), buffer_, offset);
  if (!got) return std::unexpected{got.error()};
  return Bytes{buffer_}.first(*got);
}

bitcask::MetaChoice DataDirectory::meta() {
  bitcask::MetaSlots slots;
  for (u64 number = 0; number < bitcask::kMetaFiles; ++number) {
    const auto bytes = read({bitcask::FileKind::meta, number}, 0, bitcask::kMetaBytes);
    bitcask::read_meta_file(bytes.value_or(Bytes{}), number, slots);
  }
  return bitcask::choose_meta(slots);
}

bitcask::Recovery DataDirectory::recover() {
  const bitcask::Identity identity = meta().meta.identity;
  bitcask::StoreOptions options;  // for the node that the directory belongs to
  options.cluster = identity.cluster;
  options.node = identity.node;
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

}  // namespace snowflk::tools
