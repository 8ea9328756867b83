// The thread of a snowflk::Node: it runs a server, and takes work from the other threads.
#pragma once

#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "real/node/calls.hpp"
#include "real/node/news.hpp"
#include "real/server/server.hpp"

namespace snowflk::real {

/// Any thread but its own may call it.
class NodeThread final : private Resident {
 public:
  /// Throws std::invalid_argument. `callback_thread` outlives the value.
  NodeThread(const AnyType& type, const NodeConfig& config, detail::AnyCallbacks callbacks,
             CallbackThread& callback_thread);
  NodeThread(const NodeThread&) = delete;
  NodeThread& operator=(const NodeThread&) = delete;
  ~NodeThread() { stop(); }

  void start() { thread_ = std::thread{&NodeThread::run, this}; }
  /// Returns when the node has read its directory, or throws why it cannot.
  void await_start() { started_.get(); }
  /// It takes no more calls, and begins to stop.
  void close();
  /// Returns when the thread has ended, and so have all calls.
  void stop();

  [[nodiscard]] const kv::Service& service() const { return *service_; }
  /// Gives `call` its deadline, and to the node. Throws Unavailable if the node has stopped.
  void send(LocalCall call);
  /// As of now, or of the stop.
  snowflk::NodeStatus status();
  /// As StatusSource::survey(). Throws Unavailable if the node has stopped.
  std::vector<Report> survey();
  /// As AnyNode::reload().
  void reload();

 private:
  using Task = std::move_only_function<void(Server&)>;

  /// False: the server has ended. Else `look` has run on its thread.
  bool look_at_server(const std::function<void(Server&)>& look);
  void wake();

  // ---- On its own thread ---------------------------------------------------------------------
  void run();
  std::string serve();
  void on_wake(Server& server);
  void after(const node::Node& node, const node::Effects& effects) override;
  void settle(const node::Node& node, StepTarget& target, Instant now) override;
  [[nodiscard]] Instant deadline() const override;
  void hold_until(Instant end) override { calls_.hold_until(end); }

  CallbackThread& callback_thread_;
  News news_;
  std::unique_ptr<kv::Service> service_;
  Config config_;
  Duration patience_;
  LocalCalls calls_;
  Fd wake_;
  std::promise<void> start_;
  std::shared_future<void> started_ = start_.get_future();
  bool has_started_ = false;
  bool is_stopping_ = false;
  bool has_news_ = false;  // The leader has changed since settle().
  std::mutex joining_;
  std::thread thread_;

  std::mutex mutex_;  // for the rest
  std::vector<LocalCall> new_calls_;
  std::vector<Task> tasks_;
  std::string closed_;  // why it takes no more calls; empty: it does
  bool has_ended_ = false;
  snowflk::NodeStatus last_status_;
};

}  // namespace snowflk::real
