#include "real/embedded/overlay.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include "real/disk/file_table.hpp"

namespace snowflk::real {

// A removed file stays readable in the directory. That does no harm: the node never reads it again.
std::optional<Failure> Overlay::perform(const bitcask::DiskAction& action) {
  std::optional<Failure> failure;
  if (const auto* write = std::get_if<bitcask::Write>(&action)) failure = load(write->file);
  if (const auto* rename = std::get_if<bitcask::Rename>(&action)) failure = load(rename->from);
  if (!failure) modified_files_.perform(action);
  return failure;
}

std::optional<Failure> Overlay::load(bitcask::FileId file) {
  if (has(file)) return std::nullopt;
  const std::string name = bitcask::file_name(file);
  const Fd fd{::openat(directory_.fd(), name.c_str(), directory_.open_flags())};
  struct stat status{};
  if (!fd.open() || ::fstat(fd.get(), &status) != 0) {
    return read_failure(directory_.path(), file, 0, errno);
  }
  bitcask::FileBytes bytes(static_cast<std::size_t>(status.st_size));
  const auto bytes_read = pread_fully(fd.get(), bytes, 0);
  if (!bytes_read) return read_failure(directory_.path(), file, 0, bytes_read.error());
  modified_files_.files()[file] = std::move(bytes);
  return std::nullopt;
}

}  // namespace snowflk::real
