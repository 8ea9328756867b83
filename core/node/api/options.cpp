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
  if (!std::ranges::is_sorted(options.voters)) return "the members are not in ascending order";
  if (std::ranges::adjacent_find(options.voters) != options.voters.end()) {
    return "a member is named twice";
  }
  if (options.voters.front().nobody()) return "a member has the id 0; ids start at 1";
  if (options.joins && options.version < raft::kWholeRaftSince) {
    return "a node of this version cannot join a cluster";
  }
  if (!options.joins && !std::ranges::binary_search(options.voters, options.self)) {
    return "the node is not a member of its own cluster";
  }
  return std::nullopt;
}

std::optional<std::string> validate_timeouts(const Options& options) {
  if (options.heartbeat_interval <= Duration{0}) return "the heartbeat interval is not positive";
  if (options.election_timeout_min <= options.heartbeat_interval) {
    return "the election timeout is not longer than the heartbeat interval";
  }
  if (options.election_timeout_max < options.election_timeout_min) {
    return "the maximum election timeout is less than the minimum";
  }
  if (options.park_timeout <= Duration{0}) return "the park timeout is not positive";
  if (options.request_timeout <= Duration{0}) return "the request timeout is not positive";
  if (options.drift_ppm_max > kDriftPpmMax) return "the clock drift bound exceeds 50 %";
  return std::nullopt;
}

std::optional<std::string> validate_sizes(const Options& options) {
  if (options.segment_bytes < kSegmentBytesMin || options.segment_bytes % kBlockBytes != 0) {
    return "the segment size is below 65536 bytes, or not a multiple of 4096";
  }
  if (options.segment_bytes > bitcask::kSegmentBytesMax) return "a segment is larger than 1 GiB";
  if (options.batch_bytes_max > bitcask::kBatchBytesMax) return "a batch is larger than 4 MiB";
  if (options.batch_bytes_max == 0 || options.batch_bytes_max > options.segment_bytes / 4) {
    return "the batch size is 0, or more than a quarter of a segment";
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
  if (auto error = validate_members(options)) return error;
  if (auto error = validate_timeouts(options)) return error;
  if (auto error = validate_sizes(options)) return error;
  return validate_bounds(options.bounds);
}

}  // namespace snowflk::node
