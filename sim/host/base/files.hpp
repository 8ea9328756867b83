// Reading and writing whole files. Errors come with a message and an exit code.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "sim/host/base/exit_codes.hpp"

namespace snowflk::host {

struct FileProblem {
  Exit exit = Exit::usage;  // usage: the path is wrong; environment: reading or writing failed
  std::string message;      // "PATH: what is wrong"
};
/// "PATH: the text of the errno `error`"
FileProblem io_problem(const std::string& path, int error, Exit exit = Exit::environment);
/// "PATH:LINE: message"
FileProblem line_problem(const std::string& path, std::uint64_t line, std::string_view message);

/// Prints the problem and returns its exit code.
Exit refuse(const FileProblem& problem);

/// Reads a file; `-` is standard input.
std::expected<std::string, FileProblem> read_file(const std::string& path);

/// Replaces the file in one step, so that nobody ever sees a part of `text`. A link, a pipe or a
/// device is not replaced: `text` is written to where it leads.
std::optional<FileProblem> write_file(const std::string& path, std::string_view text);

/// The same, but prints the error and returns false.
bool save_file(const std::string& path, std::string_view text);
/// Writes the file in place. Prints an error and returns false if that fails.
bool overwrite_file(const std::string& path, std::string_view text);

/// A name beside `path` for a file that will be renamed to `path` when it is complete. Each process
/// gets a different one.
std::string temporary_name(const std::string& path);
/// What the names of such files contain.
inline constexpr std::string_view kTemporaryInfix = ".tmp-";

/// Writes all of `text`. Returns 0, or the errno of the failure.
int write_all(int descriptor, std::string_view text);

/// Creates `directory` if needed. Prints an error and returns false if it is not writable.
bool can_write_in(const std::string& directory);

}  // namespace snowflk::host
