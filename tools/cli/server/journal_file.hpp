// `snowflk serve --journal`: writes all inputs of the node to a file, for `sim replay`.
//
// The file is memory-mapped, so it holds every input, including the last, even if the process
// crashes. A full file is rotated to FILE.old, and the next one starts with a checkpoint of the
// node's state. If the file fills up during recovery, recording pauses until recovery ends.
//
// Each file is created as FILE.new. The first is renamed to FILE only after the node has booted, so
// a failed start leaves earlier journals untouched.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/hash.hpp"
#include "real/os/fd.hpp"
#include "real/server/step_observer.hpp"
#include "tools/cli/server/guarded_map.hpp"

namespace snowflk::host::cli {

class JournalFile final : public real::StepObserver {
 public:
  /// `bytes` is the target file size, which a large checkpoint may exceed.
  JournalFile(std::string path, u64 bytes, const node::Options& options);
  ~JournalFile() override;
  JournalFile(const JournalFile&) = delete;
  JournalFile& operator=(const JournalFile&) = delete;

  /// Fails if FILE is not a journal or belongs to a running server. The journals of the previous
  /// three starts are kept as FILE.1 to FILE.3.
  real::Result<void> open() override;
  void before(const node::Node& node, const node::Now& now, const node::Input& input) override;
  void after_step(const node::Node& node, const node::Effects& effects) override;

 private:
  /// Creates and maps FILE.new, with space for at least twice `first` bytes.
  real::Result<void> create_file(u64 first);
  real::Result<void> rotate(const node::Node& node);
  real::Result<void> rename_into_place();
  void append_record(Bytes payload);
  void close();
  void stop_recording(std::string_view reason);
  [[nodiscard]] bool fits(u64 payload) const;
  [[nodiscard]] bool was_truncated() const;

  std::string path_;
  u64 target_bytes_;
  real::Fd file_;
  std::unique_ptr<GuardedMap> map_;  // null once recording has stopped
  u64 used_bytes_ = 0;
  bool is_renamed_ = false;  // the file has been renamed from FILE.new to FILE
  bool is_paused_ = false;   // paused: the file filled up during recovery
  Digest effects_digest_;    // digest of the node's effects since this file began
  std::vector<std::byte> first_header_record_;  // header record of the first file
  std::vector<std::byte> header_record_;        // header record of later files
  std::vector<std::byte> record_;               // scratch buffer
};

}  // namespace snowflk::host::cli
