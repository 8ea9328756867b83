// What one process of a node has been asked, and when. The checkers of this folder share it.
#pragma once

#include <array>
#include <optional>
#include <vector>

#include "core/io/phase.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class NodeTimeline {
 public:
  struct Request {
    node::ClientId client;
    node::RequestId id;
    OperationId operation;
    Term term;               // the node's term when the request arrived
    Instant arrived_at;      // on the node's clock
    Duration own_time_then;  // own_time() when it arrived
  };

  /// Records the step's input. Until end_step(), the requests that it answers are still pending.
  void begin_step(const StepRecord& record, const StepView& view);
  void end_step(const StepView& view);

  /// The unanswered requests of connected clients, oldest first.
  [[nodiscard]] const std::vector<Request>& pending() const { return pending_; }
  /// The request that `reply` answers, or null if its client has disconnected.
  [[nodiscard]] const Request* request_of(const node::Reply& reply) const;
  /// The time since the process started, less the time by which its wake-ups were late, as during
  /// a pause. The node is responsible only for this part.
  [[nodiscard]] Duration own_time() const { return own_time_; }
  [[nodiscard]] bool is_stopping() const { return is_stopping_; }

  // The node's state before the current step.
  [[nodiscard]] node::Phase previous_phase() const { return previous_phase_; }
  [[nodiscard]] LogIndex previous_configuration_index() const { return configuration_index_; }

 private:
  std::vector<Request> pending_;
  Duration own_time_;
  std::optional<Instant> clock_;  // at the last step
  Instant deadline_ = kNever;
  Term term_;
  LogIndex configuration_index_;
  node::Phase previous_phase_ = node::Phase::booting;
  bool is_stopping_ = false;
};

using NodeTimelines = std::array<NodeTimeline, kNodesMax>;

/// The text of `reply` if it is an error of one of the node's own kinds, or else an empty string.
/// An error of the command itself, such as a wrong type, is the reference model's to judge.
std::string_view node_error_text(Bytes reply);

}  // namespace snowflk::sim
