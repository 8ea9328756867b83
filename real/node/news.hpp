// Tells a user's callbacks who leads, and which entries the node has applied. For the server's
// thread.
//
// While their backlog is full, it keeps only the last leader and the index of the last entry.
#pragma once

#include <memory>
#include <vector>

#include "core/node/node.hpp"
#include "core/typed/applied_calls.hpp"
#include "real/node/callback_thread.hpp"

namespace snowflk::real {

class News {
 public:
  /// `thread` outlives the value.
  News(detail::AnyCallbacks callbacks, CallbackThread& thread)
      : callbacks_(std::make_shared<const detail::AnyCallbacks>(std::move(callbacks))),
        thread_(thread) {}

  /// A service whose machines tell this value what they apply. It must not outlive the value.
  /// Throws std::invalid_argument for a type that cannot be served.
  std::unique_ptr<kv::Service> make_service(const AnyType& type);
  /// After each step. Returns whether the leader has changed.
  bool follow(const node::Node& node, std::span<const node::Event> events);
  /// Tells what it has kept back, if there is room now.
  void catch_up();
  /// The node has stopped. `failure`: why; empty if it was asked to.
  void end(const std::string& failure);

 private:
  void tell_kept();

  std::shared_ptr<const detail::AnyCallbacks> callbacks_;
  CallbackThread& thread_;
  std::vector<typed::AppliedCall> applied_;  // in this step
  u64 reached_ = 0;  // the highest index so far; a repaired node applies earlier ones again
  u64 skipped_ = 0;  // up to this index, and not told yet; 0: nothing
  Leadership leadership_;
  Leadership told_;
};

}  // namespace snowflk::real
