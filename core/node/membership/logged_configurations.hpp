// Loads the configuration entries that follow the snapshot. Raft needs them at startup.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/node/outbox/context.hpp"

namespace snowflk::node {

class LoggedConfigurations {
 public:
  /// Starts the next read unless one is in flight. Returns true once all configurations are loaded.
  /// REQUIRES: the store is ready and still holds its recovery result.
  bool make_progress(const Context& context);
  ReadResult on_read(const Context& context, const ReadDone& input);
  /// The loaded configurations, in log order.
  [[nodiscard]] const std::vector<raft::Configured>& found() const { return found_; }

 private:
  LogIndex looked_at_;  // index of the last entry scanned, which may still be being read
  std::optional<bitcask::DiskReadId> read_;
  bitcask::ReadRetries tries_;
  std::vector<raft::Configured> found_;
  SNOWFLK_STATE(looked_at_, read_, tries_, found_);
};

}  // namespace snowflk::node
