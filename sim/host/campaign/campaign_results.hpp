// What a shard writes to disk while it runs, and how it resumes after any kind of end.
//
//   results.ndjson   append-only. First which shard it is, and its coverage counters, if any;
//                    then a line for each failure, and a line with the totals after every
//                    kCheckpointEvery seeds and at the end. A shard that was killed and resumed
//                    leaves the same bytes as one that was not, except for times
//   state.json       how far a shard had come that was asked to stop between two such lines
//   *.trace          the traces of seeds that failed. A trace is complete before a line names it
//   lock             held by the process that works here
//
// The coverage counts are part of the totals, so they always belong to exactly the seeds that
// a line says have been run.
//
// If the last line has no end, a kill cut it short, and it is removed. That is done only to a file
// whose first line is a campaign's, as far as it goes. Any other damaged line is refused, and
// nothing is changed.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <vector>

#include "sim/host/base/files.hpp"
#include "sim/host/campaign/campaign_lines.hpp"

namespace snowflk::host {

inline constexpr u64 kCheckpointEvery = 64;
inline constexpr const char* kResultsName = "results.ndjson";

/// A results file as it was read.
struct ShardFile {
  BeginLine begin;
  std::vector<std::string> counters = {};  // the names of the fault coverage counters
  ShardTotals so_far = {};
  WeakPasses weak = {};
  std::vector<CampaignFailure> failures = {};  // in the order of seeds
  u64 whole_bytes = 0;                         // up to the end of the last whole line
};
/// Reads `text`, the bytes of `path`. Returns nothing if not even the first line is whole. A line
/// that is damaged, or contradicts an earlier one, is reported with its number.
std::expected<std::optional<ShardFile>, FileProblem> parse_results(const std::string& path,
                                                                   std::string_view text);

/// Reads how far the shard in `directory` had come when it was asked to stop. `file` is its results
/// file. Returns nothing if there is no such state, or if the results are newer.
std::optional<ProgressLine> read_state(const std::string& directory, const ShardFile& file);

/// The results of the shard that this process runs.
class ShardResults {
 public:
  explicit ShardResults(std::string directory) : directory_(std::move(directory)) {}
  ShardResults(const ShardResults&) = delete;
  ShardResults& operator=(const ShardResults&) = delete;
  ~ShardResults();

  [[nodiscard]] const ShardTotals& so_far() const { return so_far_; }
  [[nodiscard]] std::string path() const { return directory_ + "/" + kResultsName; }
  /// How many traces earlier processes have written, by the signature of their failure.
  [[nodiscard]] const std::map<std::string, u64>& traces() const { return traces_; }

  // Each returns what went wrong. Nothing may be added after that.

  /// Creates the directory, or resumes what is there. Rejects the results of another shard or
  /// campaign. REQUIRES: identity.ledger == counters.size().
  [[nodiscard]] std::optional<FileProblem> open(const ShardIdentity& identity,
                                                const std::vector<std::string>& counters,
                                                u64 begun_s);
  /// Records the totals after the next seed, and its failure if it has failed.
  [[nodiscard]] std::optional<FileProblem> add(const ShardTotals& so_far,
                                               const std::optional<CampaignFailure>& failure);
  /// This process stops here, and the shard is not done.
  [[nodiscard]] std::optional<FileProblem> save_state();

 private:
  std::optional<FileProblem> take_lock();
  std::optional<FileProblem> prepare_directory();
  std::optional<FileProblem> append(const std::string& line) const;

  std::string directory_;
  int lock_ = -1;
  int results_ = -1;
  std::string begin_line_;
  sim::SeedRange seeds_;
  ShardTotals so_far_;
  WeakPasses weak_;  // since the last line
  std::map<std::string, u64> traces_;
};

}  // namespace snowflk::host
