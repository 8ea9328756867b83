// Range checks for `Options`.
#include "core/node/api/options.hpp"

#include <algorithm>

#include "core/bitcask/io/layout.hpp"
#include "core/raft/quorum.hpp"
#include "core/wire/limits.hpp"

namespace snowflk::node {
namespace {

constexpr u64 kBlockBytes = 4096;
constexpr u64 kSegmentBytesMin = 64ULL << 10;

std::optional<std::string> validate_members(const Options& options) {
  if (options.self.nobody()) return "the node's own id is 0; ids start at 1";
  if (options.voters.empty()) return "the cluster has no members";
  if (options.voters.size() > raft::kVotersMax) return "the cluster has more than 9 members";
  if (!std::ranges::is_sorted(options.voters)) return "member ids must be in ascending order";
  if (std::ranges::adjacent_find(options.voters) != options.voters.end()) {
    return "the member list contains a duplicate id";
  }
  if (options.voters.front().nobody()) return "a member has the id 0; ids start at 1";
  if (!options.joins && !std::ranges::binary_search(options.voters, options.self)) {
    return "the node's id is not among the initial members, and the node is not set to join";
  }
  return std::nullopt;
}

std::optional<std::string> validate_timeouts(const Options& options) {
  if (options.heartbeat_interval <= Duration{0}) return "the heartbeat interval must be positive";
  if (options.election_timeout_min <= options.heartbeat_interval) {
    return "the election timeout is not longer than the heartbeat interval";
  }
  if (options.election_timeout_max < options.election_timeout_min) {
    return "the maximum election timeout is less than the minimum";
  }
  if (options.park_timeout <= Duration{0}) {
    return "park_timeout (how long a request waits for a leader) must be positive";
  }
  if (options.request_timeout <= Duration{0}) return "the request timeout must be positive";
  if (options.drift_ppm_max > kDriftPpmMax) return "the clock drift bound exceeds 50 %";
  return std::nullopt;
}

std::optional<std::string> validate_sizes(const Options& options) {
  if (options.segment_bytes < kSegmentBytesMin || options.segment_bytes % kBlockBytes != 0) {
    return "the log segment size must be a multiple of 4096 and at least 65536 bytes";
  }
  if (options.segment_bytes > bitcask::kSegmentBytesMax) {
    return "the log segment size must be at most 1 GiB";
  }
  if (options.batch_bytes_max > bitcask::kBatchBytesMax) {
    return "the write batch size must be at most 4 MiB";
  }
  if (options.batch_bytes_max == 0 || options.batch_bytes_max > options.segment_bytes / 4) {
    return "the write batch size must be positive and at most a quarter of the log segment size";
  }
  return std::nullopt;
}

std::optional<std::string> validate_bounds(const NodeBounds& bounds) {
  for (const BoundRow& row : kBoundRows) {
    const u64 value = bounds.*row.field.member;
    if (value >= row.least && value <= row.most) continue;
    return std::string{row.field.name} + " is " + std::to_string(value) + ", but must be from " +
           std::to_string(row.least) + " to " + std::to_string(row.most);
  }
  return std::nullopt;
}

static_assert(std::ranges::any_of(kBoundRows, [](const BoundRow& row) {
  return row.field.member == &NodeBounds::entries_per_message_max &&
         row.most == wire::kEntriesPerMessageMax;
}));

}  // namespace

std::optional<std::string> invalid(const Options& options) {
  if (options.version < wire::kPreviousProtocolVersion ||
      options.version > wire::kProtocolVersion) {
    return "the protocol version must be that of this release or the previous one";
  }
  if (auto error = validate_members(options)) return error;
  if (auto error = validate_timeouts(options)) return error;
  if (auto error = validate_sizes(options)) return error;
  return validate_bounds(options.bounds);
}

}  // namespace snowflk::node
