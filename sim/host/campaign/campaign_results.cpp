#include "sim/host/campaign/campaign_results.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "sim/host/base/parse.hpp"

namespace snowflk::host {
namespace {

namespace fs = std::filesystem;

constexpr const char* kStateName = "state.json";
constexpr std::string_view kNotResultsFile = "this file does not hold the results of a campaign";

/// Whether a torn first line could be the start of a campaign header.
bool is_header_prefix(std::string_view torn) {
  for (u32 format = 1; format <= kCampaignFormat; ++format) {
    const std::string head =
        fmt::format(R"x({{"schema":"{}","campaign":")x", campaign_schema(format));
    if (torn.starts_with(head) || head.starts_with(torn)) return true;
  }
  return false;
}

/// Whether `seeds` ascend strictly and lie in [first + before, first + now).
bool are_new_seeds(const std::vector<u64>& seeds, u64 first, u64 before, u64 now) {
  u64 least = before;  // the next seed's minimum offset from `first`
  for (const u64 seed : seeds) {
    if (seed < first || seed - first < least || seed - first >= now) return false;
    least = seed - first + 1;
  }
  return true;
}

/// Checks the line's seed lists against its totals. Returns an error message, or empty.
std::string_view validate_seed_lists(const ShardTotals& before, const ProgressLine& line,
                                     u64 first) {
  const ShardTotals& now = line.cumulative;
  if (now.excused - before.excused != line.partly_checked.excused.size() ||
      now.undecided - before.undecided != line.partly_checked.undecided.size()) {
    return "the excused or undecided count does not match its seed list";
  }
  for (const std::vector<u64>* seeds :
       {&line.partly_checked.excused, &line.partly_checked.undecided}) {
    if (!are_new_seeds(*seeds, first, before.ran, now.ran)) {
      return "excused or undecided seeds that were not run here";
    }
    if (line.failure && std::ranges::find(*seeds, line.failure->seed) != seeds->end()) {
      return "a seed that failed and passed";
    }
  }
  return {};
}

bool has_decreasing_count(const ShardTotals& now, const ShardTotals& before) {
  if (now.ran < before.ran || now.failed < before.failed || now.events < before.events) return true;
  if (now.excused < before.excused || now.undecided < before.undecided) return true;
  for (std::size_t counter = 0; counter < before.ledger.size(); ++counter) {
    if (now.ledger[counter] < before.ledger[counter]) return true;
  }
  return false;
}

/// Why `line` cannot come after the totals `before`; empty if it can.
std::string_view validate_progress(const ShardTotals& before, const ProgressLine& line,
                                   const sim::SeedRange& seeds) {
  const ShardTotals& now = line.cumulative;
  if (now.ran > size_of(seeds)) return "more seeds than the shard has";
  if (has_decreasing_count(now, before)) {
    return "its counts are lower than those of the line before it";
  }
  const u64 failed = now.failed - before.failed;
  if (failed != (line.failure ? 1 : 0)) {
    return "the failure count does not match the failure records";
  }
  if (line.failure && line.failure->seed - seeds.first != now.ran - 1) {
    return "the failure's seed is not the last seed run";
  }
  return validate_seed_lists(before, line, seeds.first);
}

/// Adds a non-header line to `file`. Returns an error message, or empty.
std::string_view add_results_line(ShardFile& file, std::string_view line) {
  const ShardIdentity& identity = file.begin.identity;
  if (file.counters.size() != identity.ledger) {
    file.counters = parse_counters(line).value_or(std::vector<std::string>{});
    return file.counters.size() == identity.ledger ? ""
                                                   : "expected the fault coverage counter names";
  }
  auto progress = parse_progress(line, identity);
  if (!progress) return "invalid line in campaign results";
  const auto why = validate_progress(file.cumulative, *progress, seeds_of(identity));
  if (!why.empty()) return why;
  if (progress->failure) file.failures.push_back(*std::move(progress->failure));
  file.partly_checked.append(progress->partly_checked);
  file.cumulative = std::move(progress->cumulative);
  return {};
}

/// Says how the campaign in the directory, `has`, differs from the one that is wanted.
std::string difference(const ShardIdentity& has, const ShardIdentity& wanted) {
  const auto differ = [](std::string_view what, const auto& was, const auto& is) {
    return fmt::format("holds results of {} {}, not {}", what, was, is);
  };
  if (has.build != wanted.build) return differ("build", has.build, wanted.build);
  if (has.scenario_hash != wanted.scenario_hash || has.scenario != wanted.scenario) {
    return differ("scenario", has.scenario, wanted.scenario + " as it is now");
  }
  if (has.mode != wanted.mode) return differ("mode", has.mode, wanted.mode);
  if (has.generator != wanted.generator) {
    return differ("generator", has.generator, wanted.generator);
  }
  if (has.seeds != wanted.seeds) {
    return differ("seeds", fmt::format("{}..{}", has.seeds.first, has.seeds.last),
                  fmt::format("{}..{}", wanted.seeds.first, wanted.seeds.last));
  }
  if (has.shard != wanted.shard) return differ("shard", print(has.shard), print(wanted.shard));
  if (has.format != wanted.format) return differ("format", has.format, wanted.format);
  if (has.ledger != wanted.ledger) {
    return has.ledger == 0      ? "holds results recorded without --ledger"
           : wanted.ledger == 0 ? "holds results with fault coverage: add --ledger to resume them"
                                : "holds fault coverage counters that differ from this build's";
  }
  return "holds results of a campaign with another --name or --twice";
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
    const auto why = add_results_line(file, take_line(rest));
    if (!why.empty()) return std::unexpected(make_line_error(path, number, why));
  }
  return file;
}

std::optional<ProgressLine> read_state(const std::string& directory, const ShardFile& file) {
  const auto text = read_file((fs::path{directory} / kStateName).string());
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
  if (results_ >= 0) ::close(results_);
  if (lock_ >= 0) ::close(lock_);
}

std::optional<FileError> ShardResults::prepare_directory() {
  std::error_code error;
  fs::create_directories(directory_, error);
  if (error) return make_io_error(directory_, error.value());
  if (auto failed = take_lock()) return failed;
  for (const auto& entry : fs::directory_iterator{directory_, error}) {
    if (entry.path().filename().string().find(kTemporaryInfix) == std::string::npos) continue;
    std::error_code ignored;  // A file that cannot be removed does no harm.
    fs::remove(entry.path(), ignored);
  }
  return std::nullopt;
}

/// Uses an fcntl lock, which workers do not inherit, so it is always released when this process
/// exits.
std::optional<FileError> ShardResults::take_lock() {
  const std::string path = directory_ + "/lock";
  lock_ = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
  if (lock_ < 0) return make_io_error(path, errno);
  struct flock whole = {};
  whole.l_type = F_WRLCK;
  whole.l_whence = SEEK_SET;
  if (::fcntl(lock_, F_SETLK, &whole) == 0) return std::nullopt;
  if (errno == EACCES || errno == EAGAIN) {
    return FileError{Exit::environment, directory_ + ": another process works on this shard"};
  }
  return make_io_error(path, errno);
}

std::optional<FileError> ShardResults::open(const ShardIdentity& identity,
                                            const std::vector<std::string>& counters,
                                            u64 started_unix_s) {
  SNOWFLK_ASSERT(identity.ledger == counters.size());
  if (auto failed = prepare_directory()) return failed;
  const std::string path = this->path();
  seeds_ = seeds_of(identity);
  std::optional<ShardFile> before;
  if (fs::exists(path)) {
    const auto text = read_file(path);
    if (!text) return text.error();
    auto parsed = parse_results(path, *text);
    if (!parsed) return parsed.error();
    before = *std::move(parsed);
  }
  if (before && before->begin.identity != identity) {
    return FileError{Exit::usage,
                     fmt::format("{}: {}", path, difference(before->begin.identity, identity))};
  }
  if (before && !before->counters.empty() && before->counters != counters) {
    return FileError{Exit::usage, path + ": its fault coverage counters differ from this build's"};
  }
  results_ = ::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666);
  if (results_ < 0) return make_io_error(path, errno);
  const u64 valid_bytes = before ? before->valid_bytes : 0;
  if (::ftruncate(results_, static_cast<off_t>(valid_bytes)) != 0) {
    return make_io_error(path, errno);
  }
  header_line_ =
      shard_header_line(identity, before ? before->begin.started_unix_s : started_unix_s);
  if (!before) {
    if (auto failed = append(header_line_)) return failed;
  }
  if (!counters.empty() && (!before || before->counters.empty())) {
    return append(counters_line(counters));
  }
  if (!before) return std::nullopt;
  if (auto state = read_state(directory_, *before)) {
    before->cumulative = std::move(state->cumulative);
    partly_checked_ = std::move(state->partly_checked);
  }
  cumulative_ = std::move(before->cumulative);
  for (const CampaignFailure& failure : before->failures) {
    if (!failure.file.empty()) traces_[failure.signature] += 1;
  }
  return std::nullopt;
}

std::optional<FileError> ShardResults::append(const std::string& line) const {
  const int error = write_all(results_, line + "\n");
  if (error != 0) return make_io_error(path(), error);
  if (::fdatasync(results_) != 0) return make_io_error(path(), errno);
  return std::nullopt;
}

std::optional<FileError> ShardResults::add(const ShardTotals& cumulative,
                                           const std::optional<CampaignFailure>& failure) {
  SNOWFLK_ASSERT(cumulative.ran == cumulative_.ran + 1);
  SNOWFLK_ASSERT(cumulative.ran <= size_of(seeds_));
  const u64 seed = seeds_.first + cumulative_.ran;
  if (cumulative.excused > cumulative_.excused) partly_checked_.excused.push_back(seed);
  if (cumulative.undecided > cumulative_.undecided) partly_checked_.undecided.push_back(seed);
  cumulative_ = cumulative;
  const bool is_checkpoint =
      cumulative.ran % kCheckpointEvery == 0 || cumulative.ran == size_of(seeds_);
  if (!failure && !is_checkpoint) return std::nullopt;
  return append(progress_line({failure, cumulative, std::exchange(partly_checked_, {})}));
}

std::optional<FileError> ShardResults::save_state() {
  const ProgressLine state{.cumulative = cumulative_, .partly_checked = partly_checked_};
  return write_file(directory_ + "/" + kStateName,
                    header_line_ + "\n" + progress_line(state) + "\n", Backup::never);
}

}  // namespace snowflk::host
