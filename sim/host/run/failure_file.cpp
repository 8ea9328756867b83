#include "sim/host/run/failure_file.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <system_error>

#include <fmt/format.h>

#include "sim/base/workers.hpp"
#include "sim/engine/state/pack.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/stop_signals.hpp"
#include "sim/host/run/run_files.hpp"
#include "sim/scenario/run/twice.hpp"

namespace snowflk::host {

std::string file_name_of(const LoadedScenario& loaded, u64 seed) {
  std::string stem = std::filesystem::path{loaded.name}.stem().string();
  const std::string seed_suffix = fmt::format("-seed{}", seed);
  if (!stem.starts_with("snowflk-")) return fmt::format("snowflk-{}{}", stem, seed_suffix);
  const std::size_t at = stem.rfind(seed_suffix);
  const std::string_view text_after_seed =
      at == std::string::npos ? "-" : std::string_view{stem}.substr(at + seed_suffix.size());
  return text_after_seed.empty() || text_after_seed.starts_with('.') ? stem : stem + seed_suffix;
}

namespace {

/// Stops a run after a given number of events.
class EventLimit final : public sim::scenario::Watcher {
 public:
  explicit EventLimit(u64 events) : events_left_(events) {}
  void event(const sim::World&, const sim::StepRecord&) override {
    events_left_ -= events_left_ > 0 ? 1 : 0;
  }
  [[nodiscard]] bool should_keep_running() const override { return events_left_ > 0; }

 private:
  u64 events_left_;
};

/// How many events a trace has.
u64 count_trace_events(const std::string& trace) {
  std::ifstream file{trace, std::ios::binary};
  const auto lines = std::count(std::istreambuf_iterator<char>{file}, {}, '\n');
  return lines > 1 ? static_cast<u64>(lines) - 1 : 1;  // Excludes the header line.
}

/// Reruns `seed` in a worker process, which calls `open` to create the output file. If the worker
/// finishes, the result's text is the serialized run, or empty if the file could not be written.
std::optional<sim::SeedResult> rerun_to_file(const LoadedScenario& loaded, u64 seed,
                                             const std::function<std::unique_ptr<RunFile>()>& open,
                                             sim::scenario::Watcher* extra_watcher = nullptr) {
  const auto work = [&] {
    RunFiles files;
    files.push_back(open());
    CompletedRun rerun;
    return run_and_write_files(loaded, seed, files, extra_watcher, rerun) ? pack(rerun)
                                                                          : std::string{};
  };
  return sim::run_isolated(work, [] { return !StopSignals::grace_period_expired(); });
}

/// Renames a complete temporary file to `path`, or removes an incomplete one. Returns true if
/// renamed.
bool rename_or_discard(const std::string& temporary, const std::string& path, bool is_complete) {
  std::error_code error{is_complete ? move_to_backup(path) : 0, std::generic_category()};
  if (is_complete && !error) std::filesystem::rename(temporary, path, error);
  if (error) print_error(fmt::format("{}: cannot be written: {}", path, error.message()));
  if (is_complete && !error) return true;
  std::remove(temporary.c_str());
  return false;
}

}  // namespace

bool write_html_report(const LoadedScenario& loaded, u64 seed, const std::string& path,
                       const CompletedRun& run) {
  // Stop just before the event that crashes.
  std::optional<EventLimit> end;
  if (!run.crash.empty()) end.emplace(count_trace_events(run.failure_file));
  // The rerun lacks the user's property, so stop at the event where it failed.
  if (!end && !loaded.scenario.checked) end.emplace(run.result.events);
  const auto open = [&] { return page_file(path, &run); };
  const auto worker_result = rerun_to_file(loaded, seed, open, end ? &*end : nullptr);
  return worker_result && worker_result->status == sim::RunStatus::finished &&
         !worker_result->text.empty();
}

bool write_failure_trace(const LoadedScenario& loaded, const std::string& path, CompletedRun& run) {
  const u64 seed = run.result.seed;
  const bool crashed = !run.crash.empty();
  const std::string temporary = temporary_name(path);
  const auto open = [&] { return trace_file(temporary, crashed ? Flush::each : Flush::when_full); };
  const auto worker_result = rerun_to_file(loaded, seed, open);
  const bool finished = worker_result && worker_result->status == sim::RunStatus::finished;
  const auto rerun = finished && !worker_result->text.empty()
                         ? std::optional{unpack<CompletedRun>(worker_result->text)}
                         : std::nullopt;
  // The rerun recovered from the crash in user code, so its result has more detail.
  if (crashed && rerun && exit_code_for(*rerun) == Exit::assertion) {
    run.result = rerun->result;
    run.crash.clear();
  }
  const bool is_complete = run.crash.empty() ? rerun.has_value() : worker_result && !finished;
  if (!rename_or_discard(temporary, path, is_complete)) return false;
  run.failure_file = path;
  const std::string page = std::filesystem::path{path}.replace_extension(".html").string();
  if (write_html_report(loaded, seed, page, run)) run.page = page;
  if (rerun && rerun->result.digest != run.result.digest &&
      property_of(run) != sim::scenario::kDigestMismatchProperty) {
    run.rerun_mismatch = sim::scenario::digest_mismatch(run.result, rerun->result.digest);
  }
  return true;
}

std::filesystem::path path_in(const std::string& directory, const std::string& name) {
  std::error_code ignored;  // Opening the file reports the error.
  std::filesystem::create_directories(directory, ignored);
  return std::filesystem::path{directory} / name;
}

}  // namespace snowflk::host
