#include "sim/host/run/failure_file.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <system_error>

#include <fmt/format.h>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/stop_signals.hpp"
#include "sim/host/run/pack.hpp"
#include "sim/host/run/run_files.hpp"
#include "sim/scenario/run/twice.hpp"
#include "sim/workers/isolated.hpp"

namespace snowflk::tools {

std::string file_name_of(const Loaded& loaded, u64 seed) {
  std::string stem = std::filesystem::path{loaded.name}.stem().string();
  const std::string of_seed = fmt::format("-seed{}", seed);
  if (!stem.starts_with("snowflk-")) return fmt::format("snowflk-{}{}", stem, of_seed);
  const std::size_t at = stem.rfind(of_seed);
  const std::string_view after =
      at == std::string::npos ? "-" : std::string_view{stem}.substr(at + of_seed.size());
  return after.empty() || after.starts_with('.') ? stem : stem + of_seed;
}

namespace {

/// Ends a run after so many events.
class EndsAfter final : public sim::scenario::Watcher {
 public:
  explicit EndsAfter(u64 events) : left_(events) {}
  void event(const sim::World&, const sim::StepRecord&) override { left_ -= left_ > 0 ? 1 : 0; }
  void say(const sim::World&, std::string_view) override {}
  [[nodiscard]] bool goes_on() const override { return left_ > 0; }

 private:
  u64 left_;
};

/// How many events a trace has.
u64 events_in(const std::string& trace) {
  std::ifstream file{trace, std::ios::binary};
  const auto lines = std::count(std::istreambuf_iterator<char>{file}, {}, '\n');
  return lines > 1 ? static_cast<u64>(lines) - 1 : 1;  // The first line is no event.
}

bool has_time_left() { return !StopSignals::time_is_up(); }

/// Gives a file its name if it is `whole`, and else removes it. Returns whether it is there.
bool publish(const std::string& temporary, const std::string& path, bool whole) {
  std::error_code error;
  if (whole) std::filesystem::rename(temporary, path, error);
  if (error) complain(fmt::format("{}: cannot be written: {}", path, error.message()));
  if (whole && !error) return true;
  std::remove(temporary.c_str());
  return false;
}

}  // namespace

bool leave_page(const Loaded& loaded, u64 seed, const std::string& path, const Finished& run) {
  const std::string temporary = temporary_name(path);
  const auto work = [&] {
    RunFiles files;
    files.push_back(page_file(temporary, &run));
    // A run that an assertion ends is shown up to there.
    std::optional<EndsAfter> end;
    if (!run.crash.empty()) end.emplace(events_in(run.failure_file));
    // So is one that a watcher has judged.
    if (!end && !loaded.scenario.checked) end.emplace(run.result.events);
    Finished again;
    const bool written = run_into_files(loaded, seed, files, end ? &*end : nullptr, again);
    return std::string{written ? "written" : ""};
  };
  const auto done = sim::run_isolated(work, has_time_left);
  const bool whole = done && done->status == sim::RunStatus::finished && !done->text.empty();
  return publish(temporary, path, whole);
}

bool leave_trace(const Loaded& loaded, const std::string& path, Finished& run) {
  const u64 seed = run.result.seed;
  const bool crashed = !run.crash.empty();
  const std::string temporary = temporary_name(path);
  const auto work = [&] {
    RunFiles files;
    files.push_back(trace_file(temporary, crashed ? Flush::each : Flush::when_full));
    Finished again;
    const bool written = run_into_files(loaded, seed, files, nullptr, again);
    return written ? pack(again) : std::string{};
  };
  const auto done = sim::run_isolated(work, has_time_left);
  const bool finished = done && done->status == sim::RunStatus::finished;
  const auto again =
      finished && !done->text.empty() ? std::optional{unpack<Finished>(done->text)} : std::nullopt;
  // This run has outlived the crash of a user's Raft, so it knows more.
  if (crashed && again && exit_of(*again) == Exit::assertion) {
    run.result = again->result;
    run.crash.clear();
  }
  const bool whole = run.crash.empty() ? again.has_value() : done && !finished;
  if (!publish(temporary, path, whole)) return false;
  run.failure_file = path;
  const std::string page = std::filesystem::path{path}.replace_extension(".html").string();
  if (leave_page(loaded, seed, page, run)) run.page = page;
  if (again && again->result.digest != run.result.digest &&
      property_of(run) != sim::scenario::kDigestsDiffer) {
    run.difference = sim::scenario::two_digests(run.result, again->result.digest);
  }
  return true;
}

void leave_failure_file(const Loaded& loaded, const std::string& directory, Finished& run) {
  const std::string name = file_name_of(loaded, run.result.seed) + ".trace";
  std::error_code created;  // if it fails, opening the file says why
  std::filesystem::create_directories(directory, created);
  leave_trace(loaded, (std::filesystem::path{directory} / name).string(), run);
}

}  // namespace snowflk::tools
