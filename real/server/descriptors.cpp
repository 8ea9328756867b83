#include "real/server/descriptors.hpp"

#include <sys/resource.h>

#include <algorithm>

#include <fmt/format.h>

#include "real/disk/file_disk.hpp"
#include "real/http/http_server.hpp"

namespace snowflk::real {
namespace {

constexpr u64 kStrangersMin = 4;

}  // namespace

Result<DescriptorShares> reserve_descriptors(const Config& config) {
  const Limits& limits = config.limits;
  constexpr u64 kOwn = 24;  // standard streams, the directory, the journal, listeners, links
  const u64 fixed = limits.connections_max + kOwn +
                    (config.listen_metrics.given() ? HttpServer::kDescriptors : 0);
  const u64 needed = fixed + FileDisk::kOpenMin + kStrangersMin;
  const u64 wanted = fixed + FileDisk::kOpenMax + limits.strangers_max;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return fail_errno("get the limit of open files");
  if (limit.rlim_max < needed) {
    return fail(fmt::format(
        "connections_max is {}, for which {} open files are needed; the limit (ulimit -Hn) is {}",
        limits.connections_max, needed, limit.rlim_max));
  }
  if (limit.rlim_cur < wanted) {
    limit.rlim_cur = std::min<rlim_t>(limit.rlim_max, wanted);
    if (::setrlimit(RLIMIT_NOFILE, &limit) != 0) return fail_errno("raise the limit of open files");
  }
  const u64 spare = std::min<u64>(limit.rlim_cur, wanted) - fixed;
  // A fifth of the spare descriptors goes to non-member connections, and the rest to files.
  const u64 strangers = std::min(spare / 5, limits.strangers_max);
  return DescriptorShares{.files = spare - strangers, .strangers = strangers};
}

DescriptorShares borrow_descriptors(Config& config) {
  rlimit limit{};
  const u64 most = ::getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : 0;
  Limits& limits = config.limits;
  if (!config.given("connections_max")) {
    limits.connections_max = std::clamp<u64>(most / 8, 1, limits.connections_max);
  }
  return {.files = std::clamp<u64>(most / 16, FileDisk::kOpenMin, FileDisk::kOpenMax),
          .strangers = std::clamp(most / 64, kStrangersMin, limits.strangers_max)};
}

}  // namespace snowflk::real
