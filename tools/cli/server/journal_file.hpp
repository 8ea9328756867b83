// `snowflk serve --journal`: writes all inputs of the node to a file, for `sim replay`.
//
// The file is mapped into memory, so that whatever ends the process, all inputs before that are in
// it, the last one included. When it is full, it becomes FILE.old, and a new one begins with the
// whole state of the node. If a node reads so long a log at its start that the file gets full, the
// next one begins when it has read it.
//
// Each file begins as FILE.new. The first one takes the name FILE only when the node has accepted
// its directory, so a start that fails leaves the earlier journals as they are.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/hash.hpp"
#include "real/os/fd.hpp"
#include "real/server/step_watcher.hpp"
#include "tools/cli/server/guarded_map.hpp"

namespace snowflk::host::cli {

class JournalFile final : public real::StepWatcher {
 public:
  /// `bytes`: the size of a file, which a large state may exceed. `options`: those of the node.
  JournalFile(std::string path, u64 bytes, const node::Options& options);
  ~JournalFile() override;
  JournalFile(const JournalFile&) = delete;
  JournalFile& operator=(const JournalFile&) = delete;

  /// The journals of the last three starts are kept, as FILE.1 to FILE.3. If FILE is no journal, or
  /// that of a running server, it is left alone, and the call fails.
  real::Result<void> open() override;
  void before(const node::Node& node, const node::Now& now, const node::Input& input) override;
  void after(const node::Node& node, const node::Effects& effects) override;

 private:
  /// Begins FILE.new, with room for `first` bytes and at least as much again.
  real::Result<void> begin(u64 first);
  real::Result<void> begin_next(const node::Node& node);
  real::Result<void> take_name();
  void put(Bytes payload);
  void close();
  void end(std::string_view why);
  [[nodiscard]] bool fits(u64 payload) const;
  [[nodiscard]] bool was_truncated() const;

  std::string path_;
  u64 bytes_;
  real::Fd file_;
  std::unique_ptr<GuardedMap> map_;  // null: the journal has ended
  u64 used_ = 0;
  bool named_ = false;                 // the file is FILE, not FILE.new
  bool waits_ = false;                 // full, and the node has no state yet that could be saved
  Digest effects_;                     // since the file began
  std::vector<std::byte> first_head_;  // the first record of the first file
  std::vector<std::byte> head_;        // and of each later one
  std::vector<std::byte> record_;      // reused
};

}  // namespace snowflk::host::cli
