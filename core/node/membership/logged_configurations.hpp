// Reads the configurations that the log holds after the snapshot. Raft needs them at its start.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/node/outbox/context.hpp"

namespace snowflk::node {

/// A copyable value.
class LoggedConfigurations {
 public:
  /// Reads the next one, if no read is under way. Returns whether all are there. REQUIRES: the
  /// store is ready, and has not forgotten what it recovered.
  bool go_on(const Context& context);
  ReadResult on_read(const Context& context, const ReadDone& input);
  /// Ascending.
  [[nodiscard]] const std::vector<raft::Configured>& found() const { return found_; }

 private:
  LogIndex looked_at_;  // the last entry that was read, is being read, or is no configuration
  std::optional<bitcask::DiskReadId> read_;
  bitcask::ReadRetries tries_;
  std::vector<raft::Configured> found_;
  SNOWFLK_STATE(looked_at_, read_, tries_, found_);
};

}  // namespace snowflk::node
