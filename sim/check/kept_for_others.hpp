// The bound on what a leader keeps for its followers, and when a follower may drop its data
// (docs/run/STORAGE.md).
#pragma once

#include <vector>

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class KeptForOthers {
 public:
  Finding observe(const StepView& view);

 private:
  /// The largest that a node's files were when it began to send a snapshot, since its start.
  struct Sent {
    u64 segments = 0;  // that the files besides the log would fill
    u64 bytes = 0;     // of all listed files
  };
  struct Member {
    Sent sent;
    LogIndex sends;            // the snapshot; 0: none
    std::size_t files = 0;     // when they were last judged
    LogIndex committed;        // the most that it has known to be committed
    LogIndex durable;          // the most that its log has held
    bool has_dropped = false;  // and has not started since
  };
  static Finding judge_log(const StepView& view, const Member& member);
  static Finding judge_files(const StepView& view, Member& member);
  [[nodiscard]] Finding judge_drop(const StepView& view) const;

  std::vector<Member> members_;
};

}  // namespace snowflk::sim
