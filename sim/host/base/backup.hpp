// Decides whether a file that is about to be replaced needs a backup, and makes it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace snowflk::host {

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

}  // namespace snowflk::host
