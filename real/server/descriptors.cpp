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
  constexpr u64 kFixedDescriptors =
      24;  // standard streams, the directory, the journal, listeners, links
  const u64 fixed = limits.connections_max + kFixedDescriptors +
                    (config.listen_metrics.is_set() ? HttpServer::kDescriptors : 0);
  const u64 minimum = fixed + FileDisk::kOpenMin + kNonMemberConnectionsMin;
  const u64 preferred = fixed + FileDisk::kOpenMax + limits.non_member_connections_max;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return fail_errno("get the limit of open files");
  if (limit.rlim_max < minimum) {
    return fail(fmt::format(
        "connections_max is {}, for which {} open files are needed; the limit (ulimit -Hn) is {}",
        limits.connections_max, minimum, limit.rlim_max));
  }
  if (limit.rlim_cur < preferred) {
    limit.rlim_cur = std::min<rlim_t>(limit.rlim_max, preferred);
    if (::setrlimit(RLIMIT_NOFILE, &limit) != 0) return fail_errno("raise the limit of open files");
  }
  const u64 spare = std::min<u64>(limit.rlim_cur, preferred) - fixed;
  // A fifth of the spare descriptors goes to non-member connections, and the rest to files.
  const u64 non_members = std::min(spare / 5, limits.non_member_connections_max);
  return DescriptorBudget{.files = spare - non_members, .non_members = non_members};
}

DescriptorBudget embedded_descriptor_budget(Config& config) {
  rlimit limit{};
  const u64 soft_limit = ::getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : 0;
  Limits& limits = config.limits;
  if (!config.is_set("connections_max")) {
    limits.connections_max = std::clamp<u64>(soft_limit / 8, 1, limits.connections_max);
  }
  return {.files = std::clamp<u64>(soft_limit / 16, FileDisk::kOpenMin, FileDisk::kOpenMax),
          .non_members = std::clamp(soft_limit / 64, kNonMemberConnectionsMin,
                                    limits.non_member_connections_max)};
}

}  // namespace snowflk::real
