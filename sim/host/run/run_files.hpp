// Files that a run writes while it goes on: a trace, a chain file, the actions of Raft's
// specification, the clients' history. One run can write any number of them.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/chain/chain_file.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::tools {

/// A file that is written through a buffer, and whose first error is kept.
class FileSink {
 public:
  /// Creates the file, or empties it. error() tells if that failed.
  explicit FileSink(const std::string& path);
  FileSink(const FileSink&) = delete;
  FileSink& operator=(const FileSink&) = delete;
  ~FileSink();
  [[nodiscard]] std::string& buffer() { return buffer_; }
  /// Writes the buffer out if it is large.
  void drain();
  /// Writes the whole buffer out.
  void flush();
  /// The errno of the first failure; 0 if there was none.
  [[nodiscard]] int error() const { return error_; }

 private:
  int descriptor_ = -1;
  int error_ = 0;
  std::string buffer_;
};

/// Watches a run and writes one file.
class RunFile : public sim::scenario::Watcher {
 public:
  explicit RunFile(const std::string& path) : path_(path), sink_(path) {}

  /// Before the first event of this run.
  virtual void begin(const Loaded& loaded, u64 seed) = 0;
  /// After the run, with its verdict.
  virtual void finish(const Finished& /*run*/) {}
  void event(const sim::World&, const sim::StepRecord&) override {}
  void say(const sim::World&, std::string_view) override {}

  /// Writes what is left in the buffer. Returns false, after printing why, if any write failed.
  bool close();
  [[nodiscard]] bool failed() const { return sink_.error() != 0; }

 protected:
  FileSink& sink() { return sink_; }

 private:
  std::string path_;
  FileSink sink_;
};

/// When the lines of a trace reach the file. `each`: before the next event, so that a run that ends
/// in an assertion leaves every event before it.
enum class Flush : u8 { when_full, each };

/// Every event with its cause: what `sim replay` reads.
std::unique_ptr<RunFile> trace_file(const std::string& path, Flush flush = Flush::when_full);
/// Digests of the run every few thousand events, and each event of `window`: what `sim bisect`
/// reads.
std::unique_ptr<RunFile> chain_file(const std::string& path,
                                    std::optional<sim::chain::Window> window = {});
/// The actions of Raft's specification, for TLC.
std::unique_ptr<RunFile> tla_file(const std::string& path);
/// A page that shows the run: tools/viewer. It tells how `outcome` ended, if that is given.
/// `lesson`: for a gallery, a JSON object with the page's title and links.
std::unique_ptr<RunFile> page_file(const std::string& path, const Finished* outcome = nullptr,
                                   std::string lesson = {});
/// What clients asked and were answered: what `sim check` reads.
std::unique_ptr<RunFile> history_file(const std::string& path);

/// The run for Perfetto, for ShiViz, and as a sequence diagram of Mermaid.
std::unique_ptr<RunFile> chrome_file(const std::string& path);
std::unique_ptr<RunFile> shiviz_file(const std::string& path);
std::unique_ptr<RunFile> mermaid_file(const std::string& path);

using RunFiles = std::vector<std::unique_ptr<RunFile>>;

/// Runs `seed`; each of `files`, and `also` unless it is null, watches. Returns false, after
/// printing why, if a file could not be written; if one could not be created, nothing is run.
bool run_into_files(const Loaded& loaded, u64 seed, const RunFiles& files,
                    sim::scenario::Watcher* also, Finished& run);

}  // namespace snowflk::tools
