#include "real/node/node_thread.hpp"

#include <sys/eventfd.h>

#include <filesystem>
#include <stdexcept>
#include <utility>

#include "real/net/listen_addresses.hpp"
#include "real/node/node_config.hpp"
#include "real/os/clock.hpp"
#include "real/os/log.hpp"

namespace snowflk::real {
namespace {

constexpr std::string_view kStoppedText = "the node has stopped";
constexpr std::string_view kBootstrapAdvice =
    "; set bootstrap for the first start of a new cluster. If the cluster already exists, or this "
    "node's disk was lost, set join";

snowflk::NodeStatus public_status(const Server& server, NodeId self) {
  const NodeStatus node = server.status();
  const StatusReport report = server.report();
  snowflk::NodeStatus status{.id = self.value,
                             .state = std::string{node.state()},
                             .commit_index = node.commit_index.value,
                             .applied_index = node.applied_index.value,
                             .problem = std::string{report.text("problem")}};
  status.type_version = node.type_version;
  status.needs_older_type = node.needs_older_type;
  if (status.problem.empty() && node.needs_older_type) status.problem = node.membership_warning;
  if (!node.leader.nobody()) {
    status.leadership = {
        .leader = node.leader.value, .term = node.term.value, .is_self = node.leader == self};
  }
  for (const Member& member : node.members) {
    status.members.push_back({.id = member.id.value,
                              .address = text_of(member.address),
                              .votes = report.field_contains("voters", member.id)});
  }
  return status;
}

}  // namespace

NodeThread::NodeThread(const AnyType& type, const NodeConfig& config,
                       detail::AnyCallbacks callbacks, CallbackThread& callback_thread)
    : callback_thread_(callback_thread),
      notifier_(std::move(callbacks), callback_thread),
      service_(notifier_.make_service(type)),
      config_(read_node_config(config, *service_)),
      requires_new_directory_(config.bootstrap && config.reserved_ports == nullptr),
      timeout_(milliseconds(config.patience.count())),
      calls_(config.sessions, timeout_),
      wakeup_fd_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  if (!wakeup_fd_.open()) throw std::runtime_error{system_failure("create an eventfd").text};
}

void NodeThread::close() {
  {
    const std::lock_guard lock{mutex_};
    if (close_reason_.empty()) close_reason_ = kStoppedText;
  }
  wake();
}

void NodeThread::stop() {
  close();
  const std::lock_guard lock{join_mutex_};
  if (thread_.joinable()) thread_.join();
}

void NodeThread::wake() { ::eventfd_write(wakeup_fd_.get(), 1); }

void NodeThread::send(LocalCall call) {
  {
    const std::lock_guard lock{mutex_};
    if (!close_reason_.empty()) throw Unavailable{close_reason_};
    call.deadline = monotonic_now() + timeout_;
    new_calls_.push_back(std::move(call));
    if (new_calls_.size() > 1) return;  // An earlier call has already woken the thread.
  }
  wake();
}

bool NodeThread::run_on_server(const std::function<void(Server&)>& action) {
  std::packaged_task<void(Server&)> task{action};
  std::future<void> done = task.get_future();
  {
    const std::lock_guard lock{mutex_};
    if (has_exited_) return false;
    tasks_.emplace_back(std::move(task));
  }
  wake();
  try {
    done.get();
  } catch (const std::future_error&) {
    return false;
  }
  return true;
}

snowflk::NodeStatus NodeThread::status() {
  snowflk::NodeStatus status;
  const auto action = [&](Server& server) { status = public_status(server, config_.options.self); };
  if (run_on_server(action)) return status;
  const std::lock_guard lock{mutex_};
  return last_status_;
}

std::vector<StatusReport> NodeThread::cluster_reports() {
  std::vector<StatusReport> reports;
  if (run_on_server([&](Server& server) { reports = server.cluster_reports(false); })) {
    return reports;
  }
  throw Unavailable{std::string{kStoppedText}};
}

void NodeThread::reload() {
  Result<void> reload_result;
  if (!run_on_server([&](Server& server) { reload_result = server.reload(); })) {
    throw Unavailable{std::string{kStoppedText}};
  }
  if (!reload_result) throw std::runtime_error{reload_result.error().text};
}

// ---- Run on the node's thread ----------------------------------------------------------------

void NodeThread::run() {
  const ThreadLog log{config_.log_level, std::bind_front(&CallbackThread::log, &callback_thread_)};
  std::string failure;
  try {
    failure = serve();
  } catch (const std::exception& error) {
    if (!has_started_) return start_promise_.set_exception(std::current_exception());
    failure = error.what();
  } catch (...) {
    failure = "a command has thrown an exception not derived from std::exception";
  }
  if (!has_started_) {
    return start_promise_.set_exception(std::make_exception_ptr(std::runtime_error{failure}));
  }
  const std::string why = std::string{kStoppedText} + (failure.empty() ? "" : ": " + failure);
  std::vector<LocalCall> unstarted_calls;
  {
    const std::lock_guard lock{mutex_};
    close_reason_ = why;
    has_exited_ = true;
    last_status_.id = config_.options.self.value;
    last_status_.state = "stopped";
    last_status_.leadership = {};
    last_status_.problem = failure;
    tasks_.clear();
    unstarted_calls.swap(new_calls_);
  }
  for (LocalCall& call : unstarted_calls) calls_.add(std::move(call));
  calls_.fail_all_calls(why);
  notifier_.end(failure);
}

/// Returns why the node has failed; empty if it was asked to stop.
std::string NodeThread::serve() {
  if (requires_new_directory_ && is_bootstrapped(config_.data_dir)) {
    return config_.data_dir +
           " is already bootstrapped: set bootstrap only for the first start, because after the "
           "loss of a disk it would create a second, empty cluster";
  }
  complete_node_config(config_);
  std::error_code stat_error;  // Such an error is reported later, when the directory is opened.
  if (!config_.options.bootstrap && !std::filesystem::exists(config_.data_dir, stat_error) &&
      !stat_error) {
    return "there is no directory " + config_.data_dir + std::string{kBootstrapAdvice};
  }
  await_listen_addresses(config_, monotonic_now() + timeout_);
  const DescriptorBudget descriptors = embedded_descriptor_budget(config_);
  const auto server = Server::start(
      config_, {.descriptors = descriptors,
                .control = wakeup_fd_.get(),
                .on_control_fd_readable = [this](Server& woken_server) { on_wake(woken_server); },
                .step_observer = nullptr,
                .in_process_client = this});
  if (!server) return server.error().text;
  const node::Halt end = (*server)->run();
  snowflk::NodeStatus status = public_status(**server, config_.options.self);
  const std::lock_guard lock{mutex_};
  last_status_ = std::move(status);
  if (end.kind == node::HaltKind::stopped) return {};
  const bool needs_bootstrap = end.reason.ends_with("not told to bootstrap");
  return needs_bootstrap ? end.reason + std::string{kBootstrapAdvice} : end.reason;
}

void NodeThread::on_wake(Server& server) {
  eventfd_t count = 0;
  ::eventfd_read(wakeup_fd_.get(), &count);
  std::unique_lock lock{mutex_};
  std::vector<LocalCall> calls = std::exchange(new_calls_, {});
  std::vector<Task> tasks = std::exchange(tasks_, {});
  const bool is_closed = !close_reason_.empty();
  lock.unlock();
  for (LocalCall& call : calls) calls_.add(std::move(call));
  for (Task& task : tasks) task(server);
  if (!is_closed || std::exchange(is_stopping_, true)) return;
  calls_.close(std::string{kStoppedText});
  server.stop();
}

void NodeThread::after_step(const node::Node& node, const node::Effects& effects) {
  calls_.take(effects.replies);
  if (notifier_.on_step(node, effects.events)) leader_changed_ = true;
}

void NodeThread::process_pending(const node::Node& node, NodeInputSink& input_sink, Instant now) {
  const bool has_booted =
      node.phase() != node::Phase::booting && node.phase() != node::Phase::stopped;
  if (has_booted && !std::exchange(has_started_, true)) start_promise_.set_value();
  leader_changed_ = false;
  notifier_.flush_deferred();
  calls_.process_pending(node, input_sink, now);
}

Instant NodeThread::deadline() const { return leader_changed_ ? Instant{0} : calls_.deadline(); }

}  // namespace snowflk::real
