#include "real/admin/backup_marker.hpp"

#include <charconv>

#include <fmt/format.h>

#include "real/disk/small_file.hpp"

namespace snowflk::real {

Result<void> record_backup_end(const Directory& backup, LogIndex last_index) {
  return replace_small_file(backup, kBackupMarkerFile, std::to_string(last_index.value) + "\n");
}

AdminResult<void> check_backup_end(const std::string& path, LogIndex last_index) {
  const auto text = read_small_file_if_exists(path + "/" + kBackupMarkerFile);
  if (!text) return admin_error(AdminError::io, text.error().text);
  u64 recorded_index = 0;  // The file is empty in backups that have no PENDING file.
  std::from_chars(text->data(), text->data() + text->size(), recorded_index);
  if (last_index.value >= recorded_index) return {};
  return admin_error(
      AdminError::corruption,
      fmt::format("{}: the backup is damaged or incomplete: it had {} log entries, but only {} "
                  "are readable. Copy it again, with its PENDING file, or use another backup",
                  path, recorded_index, last_index.value));
}

}  // namespace snowflk::real
