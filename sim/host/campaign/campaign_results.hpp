// A shard's output directory, from which it can resume after a stop or a crash.
//
//   results.ndjson   append-only. The shard's header and its coverage counter names, if any;
//                    then a line for each failure, and a line with the totals after every
//                    kSeedsPerCheckpoint seeds and at the end. A shard that was killed and resumed
//                    leaves the same bytes as one that was not, except for times
//   state.json       progress at a graceful stop between two checkpoints
//   *.trace          the traces of seeds that failed. A trace is complete before a line names it
//   lock             held by the process that runs the shard
//
// Coverage counts are part of the totals, so they always cover exactly the checkpointed seeds.
//
// A last line without a newline is a torn write and is truncated, provided that the file starts
// like a campaign header. Any other corrupt line is an error, and the file is left unchanged.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <vector>

#include "sim/host/base/files.hpp"
#include "sim/host/campaign/campaign_lines.hpp"

namespace snowflk::host {

inline constexpr u64 kSeedsPerCheckpoint = 64;
inline constexpr const char* kResultsFileName = "results.ndjson";

/// A parsed results file.
struct ShardFile {
  ShardHeader begin;
  std::vector<std::string> counters = {};  // the names of the fault coverage counters
  ShardTotals cumulative = {};
  ShardTotals first_checkpoint = {};  // the totals in the first line that has any
  PartlyCheckedSeeds partly_checked = {};
  std::vector<CampaignFailure> failures = {};  // in the order of seeds
  u64 valid_bytes = 0;                         // up to the end of the last whole line
};
/// Parses `text`, the contents of `path`. Returns nullopt if the header is incomplete. A corrupt or
/// inconsistent line is reported with its line number.
std::expected<std::optional<ShardFile>, FileError> parse_results(const std::string& path,
                                                                 std::string_view text);

/// Reads state.json in `directory`. Returns nullopt if it is missing, invalid, or not newer than
/// the results in `file`.
std::optional<ProgressLine> read_shard_checkpoint(const std::string& directory,
                                                  const ShardFile& file);

/// Consecutive seeds that an earlier process has run, and the hash chain of their digests.
struct RecordedRuns {
  sim::SeedRange seeds;
  Digest digests;
};

inline void add_run_digest(Digest& chain, const Digest& run) {
  chain.add(run.high);
  chain.add(run.low);
}

/// The results of the shard that this process runs.
class ShardResults {
 public:
  explicit ShardResults(std::string directory) : directory_(std::move(directory)) {}
  ShardResults(const ShardResults&) = delete;
  ShardResults& operator=(const ShardResults&) = delete;
  ~ShardResults();

  [[nodiscard]] const ShardTotals& cumulative() const { return cumulative_; }
  [[nodiscard]] std::string path() const { return directory_ + "/" + kResultsFileName; }
  /// How many traces earlier processes have written, by the signature of their failure.
  [[nodiscard]] const std::map<std::string, u64>& traces() const {
    return trace_counts_by_signature_;
  }

  /// A sample of the earlier runs: those up to the first checkpoint, and the first failure of each
  /// kind.
  [[nodiscard]] const std::vector<RecordedRuns>& sample() const { return sample_; }

  // The following return an error or nullopt. After an error, nothing more may be added.

  /// Creates the directory, or resumes what is there. Rejects the results of another shard or
  /// campaign. REQUIRES: identity.fault_coverage == counters.size().
  [[nodiscard]] std::optional<FileError> open(const ShardIdentity& identity,
                                              const std::vector<std::string>& counters,
                                              u64 started_unix_s);
  /// Records the totals after the next seed, and its failure if it has failed.
  [[nodiscard]] std::optional<FileError> add(const ShardTotals& cumulative,
                                             const std::optional<CampaignFailure>& failure);
  /// Writes state.json when the process stops before the shard is complete.
  [[nodiscard]] std::optional<FileError> save_state();

 private:
  std::optional<FileError> acquire_lock();
  std::optional<FileError> prepare_directory();
  std::optional<FileError> append(const std::string& line) const;

  std::string directory_;
  int lock_fd_ = -1;
  int results_fd_ = -1;
  std::string header_line_;
  sim::SeedRange seeds_;
  ShardTotals cumulative_;
  PartlyCheckedSeeds partly_checked_;  // since the last line
  std::map<std::string, u64> trace_counts_by_signature_;
  std::vector<RecordedRuns> sample_;
};

}  // namespace snowflk::host
