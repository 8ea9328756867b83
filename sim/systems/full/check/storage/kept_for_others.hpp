// The bound on what a leader keeps for its followers, and when a follower may drop its data
// (docs/run/STORAGE.md).
#pragma once

#include <vector>

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class KeptForOthers {
 public:
  Finding observe(const StepView& view);
  /// To be called after observe(). REQUIRES: a full node.
  [[nodiscard]] Finding check_permissions(const StepView& view) const;

 private:
  /// The size of a node's files when it began to send a snapshot: the maximum since its start.
  struct Sent {
    u64 segments = 0;  // how many segments the files outside the log would fill
    u64 bytes = 0;     // of all listed files
  };
  struct Member {
    Sent sent;
    LogIndex sends;            // the index of the snapshot that it sends; 0: none
    std::size_t files = 0;     // when they were last checked
    LogIndex committed;        // the highest commit index that it has had
    LogIndex durable;          // the highest durable index that it has had
    bool has_dropped = false;  // it has dropped its data, and not started since
  };
  static Finding check_log(const StepView& view, const Member& member);
  static Finding check_files(const StepView& view, Member& member);
  [[nodiscard]] Finding check_drop(const StepView& view) const;

  raft::Configured newest_;  // that of the node that has led last
  std::vector<Member> members_;
};

}  // namespace snowflk::sim
