#include "sim/host/campaign/campaign_results.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "sim/host/base/parse.hpp"
#include "sim/host/os/linux.hpp"

namespace snowflk::host {
namespace {

namespace fs = std::filesystem;

constexpr const char* kShardStateFileName = "state.json";
constexpr std::string_view kNotResultsFile = "this file does not hold the results of a campaign";

/// Whether a torn first line could be the start of a campaign header.
bool is_header_prefix(std::string_view torn_line) {
  for (u32 format = 1; format <= kCampaignFormat; ++format) {
    const std::string head =
        fmt::format(R"x({{"schema":"{}","campaign":")x", campaign_schema(format));
    if (torn_line.starts_with(head) || head.starts_with(torn_line)) return true;
  }
  return false;
}

/// Whether `seeds` ascend strictly and lie in [first + previous, first + current).
bool seeds_ascend_within_range(const std::vector<u64>& seeds, u64 first, u64 previous,
                               u64 current) {
  u64 min_offset = previous;  // the next seed's minimum offset from `first`
  for (const u64 seed : seeds) {
    if (seed < first || seed - first < min_offset || seed - first >= current) return false;
    min_offset = seed - first + 1;
  }
  return true;
}

/// Checks the line's seed lists against its totals. Returns an error message, or empty.
std::string_view validate_seed_lists(const ShardTotals& previous, const ProgressLine& line,
                                     u64 first) {
  const ShardTotals& current = line.cumulative;
  if (current.convergence_exempt - previous.convergence_exempt !=
          line.partly_checked.convergence_exempt.size() ||
      current.undecided - previous.undecided != line.partly_checked.undecided.size()) {
    return "the \"excused\" or \"undecided\" count does not match its seed list";
  }
  for (const std::vector<u64>* seeds :
       {&line.partly_checked.convergence_exempt, &line.partly_checked.undecided}) {
    if (!seeds_ascend_within_range(*seeds, first, previous.ran, current.ran)) {
      return "the \"excused\" or \"undecided\" list has seeds that are out of order or out of "
             "range";
    }
    if (line.failure && std::ranges::find(*seeds, line.failure->seed) != seeds->end()) {
      return "a seed is recorded as both failed and passed";
    }
  }
  return {};
}

bool has_decreasing_count(const ShardTotals& current, const ShardTotals& previous) {
  if (current.ran < previous.ran || current.failed < previous.failed ||
      current.events < previous.events) {
    return true;
  }
  if (current.convergence_exempt < previous.convergence_exempt ||
      current.undecided < previous.undecided) {
    return true;
  }
  for (std::size_t counter = 0; counter < previous.fault_coverage.size(); ++counter) {
    if (current.fault_coverage[counter] < previous.fault_coverage[counter]) return true;
  }
  return false;
}

/// Why `line` cannot come after the totals `previous`; empty if it can.
std::string_view validate_progress(const ShardTotals& previous, const ProgressLine& line,
                                   const sim::SeedRange& seeds) {
  const ShardTotals& current = line.cumulative;
  if (current.ran > size_of(seeds)) return "the line counts more seeds than the shard has";
  if (has_decreasing_count(current, previous)) {
    return "the cumulative counts are lower than on the previous line";
  }
  const u64 failed = current.failed - previous.failed;
  if (failed != (line.failure ? 1 : 0)) {
    return "the failure count does not match the failure records";
  }
  if (line.failure && line.failure->seed - seeds.first != current.ran - 1) {
    return "the failure's seed is not the last seed run";
  }
  return validate_seed_lists(previous, line, seeds.first);
}

/// Adds a non-header line to `file`. Returns an error message, or empty.
std::string_view add_results_line(ShardFile& file, std::string_view line) {
  const ShardIdentity& identity = file.begin.identity;
  if (file.counters.size() != identity.fault_coverage) {
    file.counters = parse_counters(line).value_or(std::vector<std::string>{});
    return file.counters.size() == identity.fault_coverage
               ? ""
               : "expected the fault coverage counter names";
  }
  auto progress = parse_progress(line, identity);
  if (!progress) return "invalid line in campaign results";
  const auto error_message = validate_progress(file.cumulative, *progress, seeds_of(identity));
  if (!error_message.empty()) return error_message;
  if (progress->failure) file.failures.push_back(*std::move(progress->failure));
  file.partly_checked.append(progress->partly_checked);
  file.cumulative = std::move(progress->cumulative);
  if (file.first_checkpoint.ran == 0) file.first_checkpoint = file.cumulative;
  return {};
}

/// Describes how the campaign found in the directory differs from the requested one.
std::string describe_identity_mismatch(const ShardIdentity& existing,
                                       const ShardIdentity& requested_identity) {
  const auto mismatch_message = [](std::string_view what, const auto& found,
                                   const auto& requested) {
    return fmt::format("holds results of {} {}, not {}", what, found, requested);
  };
  if (existing.build != requested_identity.build) {
    return mismatch_message("build", existing.build, requested_identity.build);
  }
  if (existing.scenario_hash != requested_identity.scenario_hash ||
      existing.scenario != requested_identity.scenario) {
    return mismatch_message("scenario", existing.scenario,
                            requested_identity.scenario + " with its current contents");
  }
  if (existing.mode != requested_identity.mode) {
    return mismatch_message("mode", existing.mode, requested_identity.mode);
  }
  if (existing.seeds != requested_identity.seeds) {
    return mismatch_message(
        "seeds", fmt::format("{}..{}", existing.seeds.first, existing.seeds.last),
        fmt::format("{}..{}", requested_identity.seeds.first, requested_identity.seeds.last));
  }
  if (existing.shard != requested_identity.shard) {
    return mismatch_message("shard", print(existing.shard), print(requested_identity.shard));
  }
  if (existing.format != requested_identity.format) {
    return mismatch_message("format", existing.format, requested_identity.format);
  }
  if (existing.fault_coverage != requested_identity.fault_coverage) {
    return existing.fault_coverage == 0 ? "holds results recorded without --ledger"
           : requested_identity.fault_coverage == 0
               ? "holds results with fault coverage: add --ledger to resume them"
               : "holds fault coverage counters that differ from this build's";
  }
  return "holds results of a campaign with another --name or --twice";
}

std::vector<RecordedRuns> sample_of(const ShardFile& file) {
  const ShardTotals& first =
      file.first_checkpoint.ran > 0 ? file.first_checkpoint : file.cumulative;
  if (first.ran == 0) return {};
  const u64 first_seed = seeds_of(file.begin.identity).first;
  std::vector<RecordedRuns> sample{{{first_seed, first_seed + first.ran - 1}, first.digests}};
  std::set<std::string> signatures;
  for (const CampaignFailure& failure : file.failures) {
    const bool is_new_kind = signatures.insert(failure.signature).second;
    if (!is_new_kind || failure.seed <= sample.front().seeds.last) continue;
    sample.push_back({.seeds = {failure.seed, failure.seed}, .digests = {}});
    add_run_digest(sample.back().digests, parse_digest(failure.digest).value_or(Digest{}));
  }
  return sample;
}

}  // namespace

std::expected<std::optional<ShardFile>, FileError> parse_results(const std::string& path,
                                                                 std::string_view text) {
  const std::size_t valid_bytes = text.rfind('\n') + 1;  // A kill may have cut the last line short.
  if (valid_bytes == 0 && is_header_prefix(text)) return std::nullopt;
  std::string_view rest = text.substr(0, valid_bytes);
  const auto begin = parse_shard_header(take_line(rest));
  if (!begin) return std::unexpected(make_line_error(path, 1, kNotResultsFile));
  ShardFile file{.begin = *begin, .valid_bytes = valid_bytes};
  for (u64 number = 2; !rest.empty(); ++number) {
    const auto error_message = add_results_line(file, take_line(rest));
    if (!error_message.empty()) {
      return std::unexpected(make_line_error(path, number, error_message));
    }
  }
  return file;
}

std::optional<ProgressLine> read_shard_checkpoint(const std::string& directory,
                                                  const ShardFile& file) {
  const auto text = read_file((fs::path{directory} / kShardStateFileName).string());
  if (!text) return std::nullopt;
  std::string_view rest = *text;
  const ShardIdentity& identity = file.begin.identity;
  if (take_line(rest) != shard_header_line(identity, file.begin.started_unix_s)) {
    return std::nullopt;
  }
  auto state = parse_progress(rest, identity);
  if (!state || state->failure || state->cumulative.ran <= file.cumulative.ran) return std::nullopt;
  if (!validate_progress(file.cumulative, *state, seeds_of(identity)).empty()) return std::nullopt;
  return state;
}

ShardResults::~ShardResults() {
  if (results_fd_ >= 0) ::close(results_fd_);
  if (lock_fd_ >= 0) ::close(lock_fd_);
}

std::optional<FileError> ShardResults::prepare_directory() {
  std::error_code error;
  fs::create_directories(directory_, error);
  if (error) return make_io_error(directory_, error.value());
  if (auto failed = acquire_lock()) return failed;
  for (const auto& entry : fs::directory_iterator{directory_, error}) {
    if (entry.path().filename().string().find(kTemporaryInfix) == std::string::npos) continue;
    std::error_code ignored;  // A file that cannot be removed does no harm.
    fs::remove(entry.path(), ignored);
  }
  return std::nullopt;
}

/// Uses an fcntl lock, which workers do not inherit, so it is always released when this process
/// exits.
std::optional<FileError> ShardResults::acquire_lock() {
  const std::string path = directory_ + "/lock";
  lock_fd_ = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
  if (lock_fd_ < 0) return make_io_error(path, errno);
  struct flock file_lock = {};
  file_lock.l_type = F_WRLCK;
  file_lock.l_whence = SEEK_SET;
  if (::fcntl(lock_fd_, F_SETLK, &file_lock) == 0) return std::nullopt;
  if (errno == EACCES || errno == EAGAIN) {
    return FileError{Exit::environment, directory_ + ": another process is running this shard"};
  }
  return make_io_error(path, errno);
}

std::optional<FileError> ShardResults::open(const ShardIdentity& identity,
                                            const std::vector<std::string>& counters,
                                            u64 started_unix_s) {
  SNOWFLK_ASSERT(identity.fault_coverage == counters.size());
  if (auto failed = prepare_directory()) return failed;
  const std::string path = this->path();
  seeds_ = seeds_of(identity);
  std::optional<ShardFile> previous;
  if (fs::exists(path)) {
    const auto text = read_file(path);
    if (!text) return text.error();
    auto parsed = parse_results(path, *text);
    if (!parsed) return parsed.error();
    previous = *std::move(parsed);
  }
  if (previous && previous->begin.identity != identity) {
    return FileError{Exit::usage,
                     fmt::format("{}: {}", path,
                                 describe_identity_mismatch(previous->begin.identity, identity))};
  }
  if (previous && !previous->counters.empty() && previous->counters != counters) {
    return FileError{Exit::usage, path + ": its fault coverage counters differ from this build's"};
  }
  results_fd_ = ::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666);
  if (results_fd_ < 0) return make_io_error(path, errno);
  const u64 valid_bytes = previous ? previous->valid_bytes : 0;
  if (::ftruncate(results_fd_, static_cast<off_t>(valid_bytes)) != 0) {
    return make_io_error(path, errno);
  }
  header_line_ =
      shard_header_line(identity, previous ? previous->begin.started_unix_s : started_unix_s);
  if (!previous) {
    if (auto failed = append(header_line_)) return failed;
  }
  if (!counters.empty() && (!previous || previous->counters.empty())) {
    return append(counters_line(counters));
  }
  if (!previous) return std::nullopt;
  if (auto state = read_shard_checkpoint(directory_, *previous)) {
    previous->cumulative = std::move(state->cumulative);
    partly_checked_ = std::move(state->partly_checked);
  }
  sample_ = sample_of(*previous);
  cumulative_ = std::move(previous->cumulative);
  for (const CampaignFailure& failure : previous->failures) {
    if (!failure.file.empty()) trace_counts_by_signature_[failure.signature] += 1;
  }
  return std::nullopt;
}

std::optional<FileError> ShardResults::append(const std::string& line) const {
  const int error = write_all(results_fd_, line + "\n");
  if (error != 0) return make_io_error(path(), error);
  if (!os::sync_file_data(results_fd_)) return make_io_error(path(), errno);
  return std::nullopt;
}

std::optional<FileError> ShardResults::add(const ShardTotals& cumulative,
                                           const std::optional<CampaignFailure>& failure) {
  SNOWFLK_ASSERT(cumulative.ran == cumulative_.ran + 1);
  SNOWFLK_ASSERT(cumulative.ran <= size_of(seeds_));
  const u64 seed = seeds_.first + cumulative_.ran;
  if (cumulative.convergence_exempt > cumulative_.convergence_exempt) {
    partly_checked_.convergence_exempt.push_back(seed);
  }
  if (cumulative.undecided > cumulative_.undecided) partly_checked_.undecided.push_back(seed);
  cumulative_ = cumulative;
  const bool is_checkpoint =
      cumulative.ran % kSeedsPerCheckpoint == 0 || cumulative.ran == size_of(seeds_);
  if (!failure && !is_checkpoint) return std::nullopt;
  return append(progress_line({failure, cumulative, std::exchange(partly_checked_, {})}));
}

std::optional<FileError> ShardResults::save_state() {
  const ProgressLine state{.cumulative = cumulative_, .partly_checked = partly_checked_};
  return write_file(directory_ + "/" + kShardStateFileName,
                    header_line_ + "\n" + progress_line(state) + "\n", Backup::never);
}

}  // namespace snowflk::host
