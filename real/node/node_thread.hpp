// The thread of a snowflk::Node: it runs a server, and takes work from the other threads.
#pragma once

#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "real/node/callback_notifier.hpp"
#include "real/node/calls.hpp"
#include "real/node/unique_function.hpp"
#include "real/server/server.hpp"

namespace snowflk::real {

/// The public methods are thread-safe, but must not be called from the node's own thread.
class NodeThread final : private InProcessClient {
 public:
  /// Throws std::invalid_argument. `callback_thread` must outlive this object.
  NodeThread(const AnyType& type, const NodeConfig& config, detail::AnyCallbacks callbacks,
             CallbackThread& callback_thread);
  NodeThread(const NodeThread&) = delete;
  NodeThread& operator=(const NodeThread&) = delete;
  ~NodeThread() { stop(); }

  void start() { thread_ = std::thread{&NodeThread::run, this}; }
  /// Blocks until the node has loaded its directory. Throws if startup fails.
  void await_start() { started_.get(); }
  /// Rejects further calls and starts shutting down.
  void close();
  /// Blocks until the thread has exited and all calls have completed.
  void stop();

  [[nodiscard]] const kv::Service& service() const { return *service_; }
  /// Sets the deadline of `call` and queues it. Throws Unavailable if the node has stopped.
  void send(LocalCall call);
  /// The current status, or the final one if the node has stopped.
  snowflk::NodeStatus status();
  /// See `StatusSource::cluster_reports`. Throws Unavailable if the node has stopped.
  std::vector<StatusReport> cluster_reports();
  /// See AnyNode::reload().
  void reload();

 private:
  using Task = UniqueFunction<Server&>;

  /// Runs `action` on the server's thread and waits for it. Returns false if the server has
  /// stopped.
  bool run_on_server(const std::function<void(Server&)>& action);
  void wake();

  // ---- Run on the node's thread --------------------------------------------------------------
  void run();
  std::string serve();
  void on_wake(Server& server);
  void after_step(const node::Node& node, const node::Effects& effects) override;
  void process_pending(const node::Node& node, NodeInputSink& input_sink, Instant now) override;
  [[nodiscard]] Instant deadline() const override;
  void delay_requests_until(Instant end) override { calls_.delay_requests_until(end); }

  CallbackThread& callback_thread_;
  CallbackNotifier notifier_;
  std::unique_ptr<kv::Service> service_;
  Config config_;
  bool requires_new_directory_;
  Duration timeout_;
  LocalCallTracker calls_;
  Fd wakeup_fd_;
  std::promise<void> start_promise_;
  std::shared_future<void> started_ = start_promise_.get_future();
  bool has_started_ = false;
  bool is_stopping_ = false;
  bool leader_changed_ = false;  // the leader changed, so pending calls must be polled
  std::mutex join_mutex_;
  std::thread thread_;

  std::mutex mutex_;  // guards the members below
  std::vector<LocalCall> new_calls_;
  std::vector<Task> tasks_;
  std::string close_reason_;  // why new calls are rejected; empty while open
  bool has_exited_ = false;
  snowflk::NodeStatus last_status_;
};

}  // namespace snowflk::real
