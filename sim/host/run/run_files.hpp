// Files that a run writes while it executes: a trace, a chain file, the actions of Raft's
// specification, the clients' history. One run can write any number of them.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/chain/chain_file.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::host {

/// Watches a run and writes one file.
class RunFile : public sim::scenario::Watcher {
 public:
  /// A streamed file grows with the run, so a crash leaves the events before it. An atomic one
  /// appears in close(), and must not call drain() or flush().
  enum class Writing : u8 { streamed, atomic };

  explicit RunFile(const std::string& path, Writing writing = Writing::streamed);
  RunFile(const RunFile&) = delete;
  RunFile& operator=(const RunFile&) = delete;
  ~RunFile() override;

  /// Before the first event of this run.
  virtual void begin(const Loaded& /*loaded*/, u64 /*seed*/) {}
  /// After the run, with its verdict.
  virtual void finish(const Finished& /*run*/) {}

  /// Writes what is left in the buffer. Returns false, after printing why, if any write failed.
  bool close();
  [[nodiscard]] bool failed() const { return error_ != 0; }

 protected:
  std::string& buffer() { return buffer_; }
  /// Writes the buffer out if it is large.
  void drain();
  void flush();

 private:
  std::string path_;
  int descriptor_ = -1;  // of a streamed file
  int error_;            // the errno of the first failure, or 0
  std::string buffer_;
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
/// An HTML report that shows the run: tools/viewer. It shows how `outcome` ended, if that is given.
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

}  // namespace snowflk::host
