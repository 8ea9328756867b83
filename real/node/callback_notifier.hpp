// Notifies user callbacks of leader changes and applied entries. Used only on the server's thread.
//
// While the callback backlog is full, notifications are coalesced into the latest leader and the
// index of the last skipped entry.
#pragma once

#include <memory>
#include <vector>

#include "core/node/node.hpp"
#include "core/typed/applied_calls.hpp"
#include "real/node/callback_thread.hpp"

namespace snowflk::real {

class CallbackNotifier {
 public:
  /// `thread` must outlive this object.
  CallbackNotifier(detail::AnyCallbacks callbacks, CallbackThread& thread)
      : callbacks_(std::make_shared<const detail::AnyCallbacks>(std::move(callbacks))),
        thread_(thread) {}

  /// Returns a service whose state machines report applied commands to this object, which must
  /// outlive it. Throws std::invalid_argument if `type` is invalid.
  std::unique_ptr<kv::Service> make_service(const AnyType& type);
  /// Call after each step. Returns whether the leader has changed.
  bool on_step(const node::Node& node, std::span<const node::Event> events);
  /// Posts the deferred notifications if the backlog is no longer full.
  void flush_deferred();
  /// Call when the node has stopped. `failure` is the error, or empty for a requested stop.
  void end(const std::string& failure);

 private:
  void post_deferred();

  std::shared_ptr<const detail::AnyCallbacks> callbacks_;
  CallbackThread& thread_;
  std::vector<typed::AppliedCall> applied_calls_;  // commands applied in the current step
  u64 highest_applied_ = 0;     // highest index applied; filters entries reapplied after a repair
  u64 last_skipped_index_ = 0;  // index still to be reported to on_skipped, or 0
  Leadership leadership_;
  Leadership reported_leadership_;
};

}  // namespace snowflk::real
