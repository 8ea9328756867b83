// The caller's side of snowflk::Node (snowflk/node.hpp), a Raft node embedded in an application.
//
// Calls are encoded here and passed to a `NodeThread`, which runs the server. User callbacks run on
// a separate `CallbackThread`, so that a slow one cannot delay Raft.
#include <atomic>
#include <utility>

#include "real/client/member_plans.hpp"
#include "real/client/replies.hpp"
#include "real/node/call_limiter.hpp"
#include "real/node/node_thread.hpp"
#include "real/node/running_nodes.hpp"
#include "real/os/threads.hpp"
#include "snowflk/node.hpp"

namespace snowflk {
namespace {

std::atomic<std::size_t>& running_node_count() {
  static std::atomic<std::size_t> count = 0;
  return count;
}

void complete_call(detail::PendingCall& pending, const std::string& name,
                   real::LocalCallResult end) {
  try {
    if (end) return pending.answer(real::to_received_reply(std::move(*end)));
    const auto& [kind, text] = end.error();
    if (kind == machine::ErrorKind::command) throw CommandError{text};
    if (kind == machine::ErrorKind::refused) throw Unavailable{name + ": " + text};
    throw OutcomeUnknown{name + ": " + text};
  } catch (...) {
    pending.fail(std::current_exception());
  }
}

NodeId checked_member_id(std::uint32_t id) {
  if (id == 0) throw CommandError{"there is no member 0"};
  return {id};
}

}  // namespace

std::size_t real::running_nodes() { return running_node_count(); }

struct AnyNode::State {
  const AnyType& type;
  std::shared_ptr<const void> reserved_ports;
  real::CallLimiter limiter;
  real::CallbackThread callbacks;
  real::NodeThread thread;
  std::atomic<bool> counts_as_running = true;

  State(const AnyType& replicated_type, const NodeConfig& config,
        detail::AnyCallbacks user_callbacks)
      : type(replicated_type),
        reserved_ports(config.reserved_ports),
        limiter(config),
        callbacks(config),
        thread(type, config, std::move(user_callbacks), callbacks) {
    running_node_count() += 1;
  }
  State(const State&) = delete;
  State& operator=(const State&) = delete;
  ~State() { stop(); }

  void stop() {
    thread.close();
    limiter.close();
    thread.stop();
    callbacks.finish();
    if (counts_as_running.exchange(false)) running_node_count() -= 1;
  }

  /// Encodes a command and its arguments for the core. Throws CommandError if they are invalid.
  [[nodiscard]] std::vector<std::byte> encode(std::string_view name,
                                              std::span<const std::string> words) const {
    std::vector<Bytes> args{as_bytes(name)};
    for (const std::string& word : words) args.push_back(as_bytes(word));
    std::vector<std::byte> command;
    const auto encoded = thread.service().encode(args, command);
    if (!encoded) throw CommandError{encoded.error().text};
    return command;
  }

  /// Builds the reply to RAFT.STATUS, with an empty type description.
  wire::RespValue status_reply() {
    using Kind = wire::RespValue::Kind;
    wire::RespValue answer{.kind = Kind::array, .text = {}, .items = {{}}};
    for (const real::StatusReport& report : thread.cluster_reports()) {
      answer.items.push_back(
          {.kind = Kind::bulk, .text = std::string{report.lines()}, .items = {}});
    }
    return answer;
  }

  wire::RespValue admin_command(std::span<const std::string> words) {
    std::promise<real::LocalCallResult> promise;
    std::future<real::LocalCallResult> future = promise.get_future();
    thread.send({.kind = real::LocalCall::Kind::admin_command,
                 .command = encode(words[0], words.subspan(1)),
                 .deadline = {},
                 .end = [promise = std::move(promise)](real::LocalCallResult end) mutable {
                   promise.set_value(std::move(end));
                 }});
    const real::LocalCallResult end = future.get();
    if (end) return *end;
    return {.kind = wire::RespValue::Kind::error, .text = end.error().text, .items = {}};
  }

  /// Executes `plan`. `removed_id` is the member that it removes; if that is this node, the final
  /// result may never arrive.
  void run_plan(const real::Planner& plan, std::chrono::milliseconds timeout,
                NodeId removed_id = {}) {
    bool has_sent_command = false;
    real::AdminClient admin_client{[&](std::span<const std::string> words) {
      if (thread.status().state == "removed") throw Unavailable{std::string{machine::kRemovedText}};
      if (words[0] == "RAFT.STATUS") return status_reply();
      has_sent_command = true;
      return admin_command(words);
    }};
    const std::chrono::milliseconds max_timeout = std::chrono::hours{24};
    try {
      const auto plan_result =
          real::execute_plan(admin_client, milliseconds(std::min(timeout, max_timeout).count()),
                             plan, [](const real::PlanStep&) {});
      if (plan_result) return;
      if (plan_result.error().permanent) throw CommandError{plan_result.error().text};
      throw Unavailable{plan_result.error().text};
    } catch (const Unavailable& error) {
      const NodeStatus status = thread.status();
      if (status.state == "removed" && status.id == removed_id.value) return;
      if (has_sent_command) throw OutcomeUnknown{error.what()};
      throw;
    }
  }
};

AnyNode::AnyNode(const AnyType& type, const NodeConfig& config, detail::AnyCallbacks callbacks)
    : state_(std::make_unique<State>(type, config, std::move(callbacks))) {
  {
    const real::BlockedSignals blocked_signals;
    state_->thread.start();
  }
  state_->thread.await_start();
  const real::BlockedSignals blocked_signals;
  state_->callbacks.start();
}

// Stop before `state_` is destroyed, because running callbacks may still call the node.
AnyNode::~AnyNode() { stop(); }

void AnyNode::reload() { state_->thread.reload(); }

void AnyNode::stop() { state_->stop(); }

void AnyNode::call(std::size_t command, const std::vector<std::string>& words,
                   std::shared_ptr<detail::PendingCall> pending) {
  State& state = *state_;
  const CommandShape& shape = state.type.commands()[command];
  auto end = [&state, &shape,
              pending = std::move(pending)](real::LocalCallResult call_result) mutable {
    complete_call(*pending, shape.name, std::move(call_result));
    if (!pending->has_callback()) return state.limiter.release_slot();
    state.callbacks.post(0, [&state, pending = std::move(pending)] {
      state.limiter.release_slot();
      pending->call_back();
    });
  };
  using Kind = real::LocalCall::Kind;
  real::LocalCall call{.kind = shape.reads ? Kind::read : Kind::write,
                       .command = state.encode(shape.name, words),
                       .deadline = {},
                       .end = std::move(end)};
  state.limiter.acquire_slot(state.callbacks.is_current_thread());
  try {
    state.thread.send(std::move(call));
  } catch (...) {
    state.limiter.release_slot();
    throw;
  }
}

NodeStatus AnyNode::status() const {
  NodeStatus status = state_->thread.status();
  status.callback_error = state_->callbacks.last_error();
  return status;
}

void AnyNode::add_learner(std::uint32_t id, std::chrono::milliseconds timeout) {
  state_->run_plan(real::plan_members({.added = {checked_member_id(id)}}), timeout);
}

void AnyNode::promote(std::uint32_t id, std::chrono::milliseconds timeout) {
  state_->run_plan(real::plan_members({.promoted = {checked_member_id(id)}}), timeout);
}

void AnyNode::add_member(std::uint32_t id, std::chrono::milliseconds timeout) {
  const NodeId member = checked_member_id(id);
  state_->run_plan(real::plan_members({.added = {member}, .promoted = {member}}), timeout);
}

void AnyNode::remove_member(std::uint32_t id, std::chrono::milliseconds timeout) {
  const NodeId member = checked_member_id(id);
  state_->run_plan(real::plan_members({.removed = {member}}), timeout, member);
}

void AnyNode::transfer(std::uint32_t id, std::chrono::milliseconds timeout) {
  state_->run_plan(real::plan_transfer({id}), timeout);
}

}  // namespace snowflk
