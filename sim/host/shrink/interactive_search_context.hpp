// A search context that stops on a signal and shows progress on a terminal.
#pragma once

#include "sim/host/base/status_line.hpp"
#include "sim/host/base/stop_signals.hpp"
#include "sim/host/base/target.hpp"
#include "sim/search/attempt.hpp"

namespace snowflk::host {

class InteractiveSearchContext : public sim::search::SearchContext {
 public:
  InteractiveSearchContext(const Target& target, u32 jobs);
  /// Removes the status line, so that the result can be printed.
  void clear() { status_.clear(); }

 private:
  StopSignals signals_;
  StatusLine status_;
};

}  // namespace snowflk::host
