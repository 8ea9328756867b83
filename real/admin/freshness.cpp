#include "real/admin/freshness.hpp"

#include <fcntl.h>

#include "real/disk/directory.hpp"
#include "real/os/clock.hpp"
#include "real/server/backup_socket.hpp"

namespace snowflk::real {
namespace {

constexpr Duration kConfirmationTimeout = seconds(10);
constexpr Duration kConfirmationRetryDelay = milliseconds(100);

bool is_locked_by_node(const std::string& directory) {
  const Fd lock{::open((directory + "/LOCK").c_str(), O_RDONLY | O_CLOEXEC)};
  return lock.open() && !acquire_flock(lock.get(), Duration{0}, true);
}

std::unexpected<AdminError> may_be_stale(const std::string& path, const std::string& cause) {
  return admin_error(AdminError::io,
                     path + " may lack acknowledged writes: " + cause +
                         ". Back up a running member that is connected to a majority, or accept a "
                         "stale copy with --allow-stale");
}

}  // namespace

// A second member participates only after it appears in this node's durable ids.
bool is_only_member(const CopySource& source) {
  const bool is_admitted = source.ids ? source.ids->begun : !source.meta.has_ids;
  return is_admitted && source.members() == std::vector{source.meta.identity.node} &&
         !has_marker(source.directory.path(), kRefusedMarkerFile);
}

AdminResult<LogIndex> wait_until_current(const std::string& path) {
  const Instant deadline = monotonic_now() + kConfirmationTimeout;
  for (;;) {
    const Result<LogIndex> index = ask_for_read_index(path, kConfirmationTimeout);
    if (index) return *index;
    if (!is_locked_by_node(path)) return may_be_stale(path, "its node is not running");
    if (monotonic_now() < deadline) {
      sleep_for(kConfirmationRetryDelay);
    } else if (index.error().error == ENOENT) {
      return may_be_stale(path, "its node is still loading, or runs a release before 0.5");
    } else {
      return may_be_stale(
          path, "its node cannot confirm that it is current (" + index.error().text + ")");
    }
  }
}

}  // namespace snowflk::real
