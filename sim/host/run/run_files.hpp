// Output files written during a run: trace, digest chain, TLA+ actions, client history, HTML report
// and exports. One run can write any number of them.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/host/run/run_report.hpp"
#include "sim/report/chain/chain_file.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::host {

/// Watches a run and writes one file.
class RunFile : public sim::scenario::Watcher {
 public:
  /// A streamed file is written during the run, so earlier events survive a crash. An atomic file
  /// is written only by close(), and must not call flush_if_full() or flush().
  enum class FileWriteMode : u8 { streamed, atomic };

  explicit RunFile(const std::string& path, FileWriteMode write_mode = FileWriteMode::streamed);
  RunFile(const RunFile&) = delete;
  RunFile& operator=(const RunFile&) = delete;
  ~RunFile() override;

  /// Called before the run's first event.
  virtual void begin(const LoadedScenario& /*loaded*/, u64 /*seed*/) {}
  /// Called after the run, with its verdict.
  virtual void finish(const CompletedRun& /*run*/) {}

  /// Writes what is left in the buffer. Returns false, after printing why, if any write failed.
  bool close();
  [[nodiscard]] bool failed() const { return error_ != 0; }

 protected:
  std::string& buffer() { return buffer_; }
  /// Writes the buffer out if it is large.
  void flush_if_full();
  void flush();

 private:
  std::string path_;
  int descriptor_ = -1;  // open only in streamed mode
  int error_;            // the errno of the first failure, or 0
  std::string buffer_;
};

/// When a trace is flushed. `each` flushes after every event, so that an assertion failure loses
/// none of the earlier events.
enum class Flush : u8 { when_full, each };

/// A trace for `sim replay`: every event, with its cause.
std::unique_ptr<RunFile> trace_file(const std::string& path, Flush flush = Flush::when_full);
/// A chain file for `sim bisect`: a digest every few thousand events, and every event in `window`.
std::unique_ptr<RunFile> chain_file(const std::string& path,
                                    std::optional<sim::chain::EventWindow> window = {});
/// The run as actions of Raft's TLA+ specification, for checking with TLC.
std::unique_ptr<RunFile> tla_file(const std::string& path);
/// An HTML report (tools/viewer). `outcome`, if given, overrides the verdict shown. `lesson` is for
/// the gallery: a JSON object with the title and links.
std::unique_ptr<RunFile> page_file(const std::string& path, const CompletedRun* outcome = nullptr,
                                   std::string lesson = {});
/// The client history, for `sim check`.
std::unique_ptr<RunFile> history_file(const std::string& path);

/// Exports for Perfetto, ShiViz and Mermaid.
std::unique_ptr<RunFile> chrome_file(const std::string& path);
std::unique_ptr<RunFile> shiviz_file(const std::string& path);
std::unique_ptr<RunFile> mermaid_file(const std::string& path);

using RunFiles = std::vector<std::unique_ptr<RunFile>>;

/// Runs `seed` with `files` and the optional `extra_watcher` as observers. Prints an error and
/// returns false if a file could not be written. If one could not be created, nothing is run.
bool run_and_write_files(const LoadedScenario& loaded, u64 seed, const RunFiles& files,
                         sim::scenario::Watcher* extra_watcher, CompletedRun& run);

}  // namespace snowflk::host
