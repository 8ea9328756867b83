#include "sim/host/run/run_files.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "sim/checkers/history/history_text.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/run/outside_files.hpp"
#include "sim/host/run/run_seed.hpp"
#include "sim/report/trace_file/tla.hpp"
#include "sim/report/trace_file/trace_file.hpp"

namespace snowflk::host {
namespace {

constexpr std::size_t kFlushThresholdBytes = 256UL << 10;

/// A file with a header line that identifies the run and a footer line with its verdict.
class HeaderFooterFile : public RunFile {
 public:
  HeaderFooterFile(const std::string& path, std::string_view schema)
      : RunFile(path), schema_(schema) {}
  void begin(const LoadedScenario& loaded, u64 seed) override {
    target_ = loaded.target;
    sim::trace_file::append_header(buffer(), identity_of(loaded, seed),
                                   sim::scenario::run_options(loaded.scenario, seed), schema_);
  }
  void finish(const CompletedRun& run) override {
    sim::trace_file::append_footer(buffer(), trace_footer_of(run),
                                   hash_inputs(target_, run.result.outside_files));
  }

 private:
  std::string_view schema_;
  Target target_;
};

class TraceFile final : public HeaderFooterFile {
 public:
  TraceFile(const std::string& path, Flush flush_policy)
      : HeaderFooterFile(path, sim::trace_file::kSchema), flush_(flush_policy) {}
  void event(const sim::World& world, const sim::StepRecord& record) override {
    if (failed()) return;
    sim::trace_file::append_event(buffer(), record, world.digest());
    if (flush_ == Flush::each) flush();
    flush_if_full();
  }

 private:
  Flush flush_;
};

class ChainFile final : public HeaderFooterFile {
 public:
  ChainFile(const std::string& path, std::optional<sim::chain::EventWindow> window)
      : HeaderFooterFile(path, sim::chain::kSchema), writer_(buffer(), window) {}
  /// Flushes after every event, so that an assertion failure loses no lines.
  void event(const sim::World& world, const sim::StepRecord& record) override {
    if (failed()) return;
    writer_.event(world, record);
    flush();
  }
  void ended(const sim::World& world) override { writer_.ended(world); }

 private:
  sim::chain::Writer writer_;
};

class TlaFile final : public RunFile {
 public:
  using RunFile::RunFile;
  void begin(const LoadedScenario& loaded, u64 seed) override {
    writer_.emplace(buffer(), identity_of(loaded, seed),
                    sim::scenario::run_options(loaded.scenario, seed).nodes);
  }
  void event(const sim::World& world, const sim::StepRecord& record) override {
    if (failed() || !record.stepped) return;
    writer_->observe(world.view(record), record.cause.value);
    flush_if_full();
  }

 private:
  std::optional<sim::trace_file::TlaWriter> writer_;
};

class HistoryFile final : public RunFile {
 public:
  explicit HistoryFile(const std::string& path) : RunFile(path, FileWriteMode::atomic) {}
  void ended(const sim::World& world) override {
    // Only the NDJSON format can express every command. Simulated clocks drift and jump.
    buffer() += *sim::write_history(world.history(), sim::HistoryFormat::ndjson,
                                    /*has_clock_faults=*/true);
  }
};

/// Passes every call on to each watcher of a list.
class WatcherList final : public sim::scenario::Watcher {
 public:
  void add(Watcher* watcher) { watchers_.push_back(watcher); }
  void event(const sim::World& world, const sim::StepRecord& record) override {
    for (Watcher* each : watchers_) each->event(world, record);
  }
  void narrate(const sim::World& world, std::string_view text) override {
    for (Watcher* each : watchers_) each->narrate(world, text);
  }
  [[nodiscard]] bool shows_probes() const override {
    return std::ranges::any_of(watchers_, &Watcher::shows_probes);
  }
  void probe_action(const sim::World& copy, std::string_view text) override {
    for (Watcher* each : watchers_) each->probe_action(copy, text);
  }
  void probe_event(const sim::World& copy, const sim::StepRecord& record) override {
    for (Watcher* each : watchers_) each->probe_event(copy, record);
  }
  void on_world_modified(const sim::World& world) override {
    for (Watcher* each : watchers_) each->on_world_modified(world);
  }
  void ended(const sim::World& world) override {
    for (Watcher* each : watchers_) each->ended(world);
  }
  [[nodiscard]] bool should_keep_running() const override {
    return std::ranges::all_of(watchers_,
                               [](const Watcher* each) { return each->should_keep_running(); });
  }

 private:
  std::vector<Watcher*> watchers_;
};

}  // namespace

RunFile::RunFile(const std::string& path, FileWriteMode write_mode)
    : path_(path),
      error_(write_mode == FileWriteMode::atomic ? check_writable(path) : move_to_backup(path)) {
  if (failed() || write_mode == FileWriteMode::atomic) return;
  descriptor_ = ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
  if (descriptor_ < 0) error_ = errno;
}

RunFile::~RunFile() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

void RunFile::flush_if_full() {
  if (buffer_.size() >= kFlushThresholdBytes) flush();
}

void RunFile::flush() {
  if (error_ == 0) error_ = write_all(descriptor_, buffer_);
  buffer_.clear();
}

bool RunFile::close() {
  if (descriptor_ >= 0) {
    flush();
  } else if (!failed()) {
    error_ = replace_file(path_, buffer_);
  }
  if (failed()) print_error(make_io_error(path_, error_).message);
  return !failed();
}

std::unique_ptr<RunFile> trace_file(const std::string& path, Flush flush) {
  return std::make_unique<TraceFile>(path, flush);
}

std::unique_ptr<RunFile> chain_file(const std::string& path,
                                    std::optional<sim::chain::EventWindow> window) {
  return std::make_unique<ChainFile>(path, window);
}

std::unique_ptr<RunFile> tla_file(const std::string& path) {
  return std::make_unique<TlaFile>(path);
}

std::unique_ptr<RunFile> history_file(const std::string& path) {
  return std::make_unique<HistoryFile>(path);
}

bool run_and_write_files(const LoadedScenario& loaded, u64 seed, const RunFiles& files,
                         sim::scenario::Watcher* extra_watcher, CompletedRun& run) {
  WatcherList watchers;
  if (extra_watcher != nullptr) watchers.add(extra_watcher);
  for (const auto& file : files) {
    if (file->failed()) return file->close();
    file->begin(loaded, seed);
    watchers.add(file.get());
  }
  run = run_with_crash_guard(loaded, seed, &watchers);
  check_global_state_in_worker(seed_runner(loaded, false), run);
  bool written = true;
  for (const auto& file : files) {
    file->finish(run);
    written = file->close() && written;
  }
  return written;
}

}  // namespace snowflk::host
