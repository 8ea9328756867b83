// Reading, writing and backing up whole files. Errors come with a message and an exit code.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "sim/host/base/exit_codes.hpp"

namespace snowflk::host {

// Decides whether a file that is about to be replaced needs a backup, and makes it.

enum class Backup : std::uint8_t {
  unless_reproducible,  // Traces, reports and exports need none: another run writes them again.
  always,               // The file records real nodes, whose run cannot be repeated.
  never,                // The caller knows that the new contents supersede the old ones.
};

/// Whether replacing the regular file `path` would lose anything. `text` is the new contents, if
/// they are known already.
bool needs_backup(const std::string& path, Backup backup, std::optional<std::string_view> text);

/// Keeps the contents of `path` as PATH.~N~, with the first free N, and reports that. The backup
/// may be a hard link, so the caller must replace `path` and not write into it. Returns 0 or an
/// errno.
int make_backup(const std::string& path);

/// From now on, this thread replaces `path` without a backup. Used for files that it has written
/// itself, such as checkpoints.
void skip_future_backups(const std::string& path);

// Reading and writing whole files. Errors come with a message and an exit code.

struct FileError {
  Exit exit = Exit::usage;  // usage: the path is wrong; environment: reading or writing failed
  std::string message;      // "PATH: what is wrong"
};
/// Returns an error with the message "PATH: description of the errno".
FileError make_io_error(const std::string& path, int error, Exit exit = Exit::environment);
/// Returns a usage error with the message "PATH:LINE: message".
FileError make_line_error(const std::string& path, std::uint64_t line, std::string_view message);

/// Prints the problem and returns its exit code.
Exit fail_with(const FileError& problem);

/// Reads a file; `-` is standard input.
std::expected<std::string, FileError> read_file(const std::string& path);

/// Replaces the file atomically, after a backup if it needs one. A symbolic link is followed. A
/// pipe or a device is written to. Returns 0, or the errno of the failure.
int replace_file(const std::string& path, std::string_view text,
                 Backup backup = Backup::unless_reproducible);
/// Like replace_file(), but returns an error message.
std::optional<FileError> write_file(const std::string& path, std::string_view text,
                                    Backup backup = Backup::unless_reproducible);
/// Like replace_file(), but prints the error and returns false.
bool save_file(const std::string& path, std::string_view text,
               Backup backup = Backup::unless_reproducible);

/// Returns the errno with which replace_file() would fail to create the file, or 0.
int check_writable(const std::string& path);
/// For a writer that cannot use replace_file(): moves the file to its backup, if it needs one.
/// Returns 0 or an errno.
int move_to_backup(const std::string& path);

/// A name beside `path` for a file that will be renamed to `path` when it is complete. Each process
/// gets a different one.
std::string temporary_name(const std::string& path);
/// Every temporary_name() contains this.
inline constexpr std::string_view kTemporaryInfix = ".tmp-";

/// Writes all of `text`. Returns 0, or the errno of the failure.
int write_all(int descriptor, std::string_view text);

/// Creates `directory` if needed. Prints an error and returns false if it is not writable.
bool ensure_writable_directory(const std::string& directory);

/// Resolves `path` against the folder that contains this executable's `bin`.
std::string installed_path(std::string_view path);

}  // namespace snowflk::host
