#include "sim/host/base/files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <set>
#include <system_error>

#include <fmt/format.h>

#include "sim/host/base/output.hpp"
#include "sim/host/os/linux.hpp"

namespace snowflk::host {
namespace {

struct FormatSignature {
  std::string_view prefix;
  std::string_view marker{};  // within the first kSignatureBytes
};
constexpr std::size_t kSignatureBytes = 1024;

/// Formats that a rerun can regenerate. Client histories are excluded, because a real system's
/// history cannot be distinguished from a simulated one.
constexpr FormatSignature kReproducibleFormats[] = {
    {R"({"schema":"snowflk.trace/)"},
    {R"({"schema":"snowflk.chain/)"},
    {R"({"schema":"snowflk.tla/)"},
    {R"({"seeds":)", R"(,"pairs":{)"},            // --ledger
    {"[\n", R"("args":{"name":"world"})"},        // --chrome
    {R"((?<event>.*)\n(?<host>\S+))"},            // --shiviz
    {"sequenceDiagram\n  participant n"},         // --mermaid
    {"<?xml", R"(<testsuites name="snowflk">)"},  // --junit
    {"<!", "<title>snowflk"},                     // HTML reports
    {".TH ", "\n.nh\n.ad l\n.SH NAME\n"}};        // man pages

std::string first_bytes_of(const std::string& path, std::size_t count) {
  std::string bytes(count, '\0');
  std::ifstream file{path, std::ios::binary};
  bytes.resize(static_cast<std::size_t>(file.read(bytes.data(), std::ssize(bytes)).gcount()));
  return bytes;
}

bool is_reproducible(const std::string& path) {
  const std::string head = first_bytes_of(path, kSignatureBytes);
  return std::ranges::any_of(kReproducibleFormats, [&](const FormatSignature& format) {
    return head.starts_with(format.prefix) && head.contains(format.marker);
  });
}

std::set<std::filesystem::path>& files_without_backup() {
  thread_local std::set<std::filesystem::path> paths;
  return paths;
}

}  // namespace

bool needs_backup(const std::string& path, Backup backup, std::optional<std::string_view> text) {
  std::error_code error;
  const auto size = std::filesystem::file_size(path, error);
  if (backup == Backup::never || error || size == 0) return false;
  if (files_without_backup().contains(std::filesystem::absolute(path, error))) return false;
  if (backup == Backup::unless_reproducible && is_reproducible(path)) return false;
  return !text || text->size() != size || first_bytes_of(path, size) != *text;
}

int make_backup(const std::string& path) {
  for (unsigned number = 1;; ++number) {
    const std::string name = fmt::format("{}.~{}~", path, number);
    std::error_code error;
    std::filesystem::create_hard_link(path, name, error);
    if (error && error != std::errc::file_exists) std::filesystem::copy_file(path, name, error);
    if (error == std::errc::file_exists) continue;
    if (!error) print_error(fmt::format("{}: the previous contents are kept in {}", path, name));
    return error.value();
  }
}

void skip_future_backups(const std::string& path) {
  std::error_code error;
  auto absolute = std::filesystem::absolute(path, error);
  if (!error) files_without_backup().insert(std::move(absolute));
}

namespace {

constexpr std::size_t kChunkBytes = 1UL << 20;
constexpr std::size_t kFileBytesMax = 4UL << 30;

std::expected<std::string, FileError> read_to_end(const std::string& path, int descriptor) {
  std::string text;
  std::size_t size = 0;
  for (;;) {
    if (size > kFileBytesMax) {
      return std::unexpected(FileError{Exit::usage, path + ": the input is larger than 4 GiB"});
    }
    text.resize(size + kChunkBytes);
    const ssize_t count = ::read(descriptor, text.data() + size, kChunkBytes);
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) {
      return std::unexpected(
          make_io_error(path, errno, errno == EISDIR ? Exit::usage : Exit::environment));
    }
    size += static_cast<std::size_t>(count);
    if (count == 0) break;
  }
  text.resize(size);
  return text;
}

/// Returns 0, or the errno of the failure.
int write_and_sync(const std::string& path, std::string_view text) {
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
  if (file < 0) return errno;
  int error = write_all(file, text);
  // A pipe or a device cannot be synced.
  if (error == 0 && ::fsync(file) != 0 && errno != EINVAL && errno != EROFS) error = errno;
  if (::close(file) != 0 && error == 0) error = errno;
  return error;
}

/// Resolves symbolic links to the regular file that `path` names or would create. Returns nullopt
/// if it must be written in place, like a pipe or a device.
std::optional<std::string> replaceable_file(std::filesystem::path path) {
  std::error_code error;
  const auto type = std::filesystem::status(path, error).type();
  if (type != std::filesystem::file_type::regular &&
      type != std::filesystem::file_type::not_found) {
    return std::nullopt;
  }
  while (std::filesystem::is_symlink(path, error)) {
    // /dev/stdout leads through /proc to a file that is open already.
    const std::string directory = std::filesystem::canonical(path.parent_path(), error);
    if (directory.starts_with("/proc/")) return std::nullopt;
    path = path.parent_path() / std::filesystem::read_symlink(path, error);
  }
  return path.string();
}

}  // namespace

FileError make_io_error(const std::string& path, int error, Exit exit) {
  return {exit, path + ": " + std::generic_category().message(error)};
}

FileError make_line_error(const std::string& path, std::uint64_t line, std::string_view message) {
  return {Exit::usage, fmt::format("{}:{}: {}", path, line, message)};
}

Exit fail_with(const FileError& problem) {
  print_error(problem.message);
  return problem.exit;
}

std::expected<std::string, FileError> read_file(const std::string& path) {
  if (path == "-") return read_to_end("standard input", STDIN_FILENO);
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return std::unexpected(make_io_error(path, errno, Exit::usage));
  struct stat status{};
  if (::fstat(descriptor, &status) == 0 && (S_ISCHR(status.st_mode) || S_ISBLK(status.st_mode))) {
    ::close(descriptor);
    return std::unexpected(FileError{Exit::usage, path + ": is a device, not a file"});
  }
  auto text = read_to_end(path, descriptor);
  ::close(descriptor);
  return text;
}

int replace_file(const std::string& path, std::string_view text, Backup backup) {
  const auto file = replaceable_file(path);
  if (!file) return write_and_sync(path, text);
  const std::string temporary = temporary_name(*file);
  int error = write_and_sync(temporary, text);
  struct stat old_status{};
  if (::stat(file->c_str(), &old_status) == 0) {
    ::chmod(temporary.c_str(), old_status.st_mode & ACCESSPERMS);
  }
  if (error == 0 && needs_backup(*file, backup, text)) error = make_backup(*file);
  if (error == 0 && std::rename(temporary.c_str(), file->c_str()) != 0) error = errno;
  if (error == 0) {
    skip_future_backups(*file);
  } else {
    ::unlink(temporary.c_str());
  }
  return error;
}

std::optional<FileError> write_file(const std::string& path, std::string_view text, Backup backup) {
  const int error = replace_file(path, text, backup);
  if (error == 0) return std::nullopt;
  return make_io_error(path + ": cannot be written", error);
}

bool save_file(const std::string& path, std::string_view text, Backup backup) {
  const auto problem = write_file(path, text, backup);
  if (problem) print_error(problem->message);
  return !problem;
}

int check_writable(const std::string& path) {
  if (std::error_code error; std::filesystem::is_directory(path, error)) return EISDIR;
  const auto file = replaceable_file(path);
  const std::string path_to_check =
      file ? (std::filesystem::path{*file}.parent_path() / ".").string() : path;
  return ::access(path_to_check.c_str(), W_OK) == 0 ? 0 : errno;
}

int move_to_backup(const std::string& path) {
  const auto file = replaceable_file(path);
  if (!file || !needs_backup(*file, Backup::unless_reproducible, std::nullopt)) return 0;
  if (const int error = make_backup(*file); error != 0) return error;
  return ::unlink(file->c_str()) == 0 ? 0 : errno;
}

std::string temporary_name(const std::string& path) {
  return fmt::format("{}{}{}", path, kTemporaryInfix, ::getpid());
}

int write_all(int descriptor, std::string_view text) {
  while (!text.empty()) {
    const ssize_t count = ::write(descriptor, text.data(), text.size());
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return errno;
    text.remove_prefix(static_cast<std::size_t>(count));
  }
  return 0;
}

bool ensure_writable_directory(const std::string& directory) {
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (!error && ::access(directory.c_str(), W_OK) != 0) error = {errno, std::generic_category()};
  if (error) print_error(fmt::format("{}: {}", directory, error.message()));
  return !error;
}

std::string installed_path(std::string_view path) {
  std::error_code ignored;
  const auto program = std::filesystem::read_symlink(os::kOwnExecutablePath, ignored);
  return program.parent_path().parent_path() / path;
}

}  // namespace snowflk::host
