#include "real/server/descriptors.hpp"

#include <sys/resource.h>

#include <algorithm>

#include <fmt/format.h>

#include "real/disk/file_disk.hpp"
#include "real/http/http_server.hpp"

namespace snowflk::real {
namespace {

constexpr u64 kNonMemberConnectionsMin = 4;

}  // namespace

Result<DescriptorBudget> reserve_descriptors(const Config& config) {
  const Limits& limits = config.limits;
  // For the standard streams, the data directory, the journal, listeners and peer links.
  constexpr u64 kFixedDescriptors = 24;
  const u64 fixed_descriptors =
      limits.connections_max + kFixedDescriptors +
      (config.listen_metrics.is_set() ? HttpServer::kFileDescriptorsNeeded : 0);
  const u64 min_descriptors =
      fixed_descriptors + FileDisk::kOpenFilesMin + kNonMemberConnectionsMin;
  const u64 preferred_descriptors =
      fixed_descriptors + FileDisk::kOpenFilesMax + limits.non_member_connections_max;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return fail_errno("get the limit of open files");
  if (limit.rlim_max < min_descriptors) {
    return fail(fmt::format(
        "connections_max is {}, for which {} open files are needed; the limit (ulimit -Hn) is {}",
        limits.connections_max, min_descriptors, limit.rlim_max));
  }
  if (limit.rlim_cur < preferred_descriptors) {
    limit.rlim_cur = std::min<rlim_t>(limit.rlim_max, preferred_descriptors);
    if (::setrlimit(RLIMIT_NOFILE, &limit) != 0) return fail_errno("raise the limit of open files");
  }
  const u64 spare_descriptors =
      std::min<u64>(limit.rlim_cur, preferred_descriptors) - fixed_descriptors;
  // A fifth of the spare descriptors goes to non-member connections, and the rest to files.
  const u64 non_members = std::min(spare_descriptors / 5, limits.non_member_connections_max);
  return DescriptorBudget{.files = spare_descriptors - non_members, .non_members = non_members};
}

DescriptorBudget embedded_descriptor_budget(Config& config) {
  rlimit limit{};
  const u64 soft_limit = ::getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : 0;
  Limits& limits = config.limits;
  if (!config.is_set("connections_max")) {
    limits.connections_max = std::clamp<u64>(soft_limit / 8, 1, limits.connections_max);
  }
  return {
      .files = std::clamp<u64>(soft_limit / 16, FileDisk::kOpenFilesMin, FileDisk::kOpenFilesMax),
      .non_members =
          std::clamp(soft_limit / 64, kNonMemberConnectionsMin, limits.non_member_connections_max)};
}

}  // namespace snowflk::real
