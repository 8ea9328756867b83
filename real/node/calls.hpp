// Tracks an application's calls to its embedded node, retrying each until it gets a reply or times
// out. Used only on the server's thread.
//
// A client session deduplicates only its most recent call. Each write in flight therefore has its
// own session, in which it can be retried safely. Later writes reuse idle sessions.
#pragma once

#include <deque>
#include <expected>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "core/machine/node_command.hpp"
#include "core/machine/reply.hpp"
#include "core/wire/resp_reply.hpp"
#include "real/node/unique_function.hpp"
#include "real/server/in_process_client.hpp"

namespace snowflk::real {

struct CallError {
  machine::ErrorKind kind{};
  std::string text;
};
using LocalCallResult = std::expected<wire::RespValue, CallError>;

/// Converts a reply from the core into what a RESP client would receive.
LocalCallResult decode_call_result(Bytes reply);

struct LocalCall {
  enum class Kind : u8 {
    read,
    write,
    admin_command,  // a membership change or leadership transfer; never retried
  };
  Kind kind = Kind::read;
  std::vector<std::byte> command;
  Instant deadline;
  UniqueFunction<LocalCallResult> end;  // completion callback, called exactly once
};

class LocalCallTracker {
 public:
  /// `sessions` limits concurrent writes. `timeout` is the timeout of each call.
  LocalCallTracker(std::size_t sessions, Duration timeout);

  void add(LocalCall call);
  /// Saves the replies that belong to our calls, to be handled after the current step.
  void take(std::span<const node::Reply> replies);
  void process_pending(const node::Node& node, NodeInputSink& input_sink, Instant now);
  [[nodiscard]] Instant deadline() const;
  void delay_requests_until(Instant end) { delayed_until_ = end; }

  /// Stops sending. Calls not yet submitted to the node fail with `why`.
  void close(const std::string& why);
  /// Fails all remaining calls after the node has stopped.
  void fail_all_calls(const std::string& why);

 private:
  /// The kind of request most recently sent for a call.
  enum class Attempt : u8 {
    sessionless,      // the command without a session
    opening_session,  // a request to open a session
    in_session,       // the command in its session
  };
  struct ActiveCall {
    LocalCall call;
    machine::SessionTag tag{};  // for writes; the session id is 0 until one is open
    Attempt attempt = Attempt::sessionless;
    bool skip_session = false;  // sessions are unavailable, so the next attempt uses none
    Instant not_before{0};
    std::string last_error{};           // the error of the last attempt
    std::string indeterminate_error{};  // nonempty if an attempt has an unknown outcome; says why

    [[nodiscard]] bool may_modify_state() const {
      return call.kind != LocalCall::Kind::read && attempt != Attempt::opening_session;
    }
  };

  void handle_replies(Instant now);
  void on_session_opened(ActiveCall active_call, const LocalCallResult& reply, Instant now);
  void handle_error(ActiveCall active_call, CallError error, Instant now);
  void schedule_retry(ActiveCall active_call, Instant send_time);
  void finish(ActiveCall active_call, LocalCallResult end);
  void fail_call(ActiveCall active_call, const std::string& why);
  void resend_on_leader_change(const node::Node& node, NodeInputSink& input_sink);
  void expire_calls(const node::Node& node, NodeInputSink& input_sink, Instant now);
  void assign_sessions();
  void send_due_calls(NodeInputSink& input_sink, Instant now);
  void send(ActiveCall active_call, NodeInputSink& input_sink);

  std::size_t sessions_max_;
  Duration min_attempt_time_;      // minimum time left to start another attempt
  std::size_t active_writes_ = 0;  // writes in unsent_calls_ and in_flight_
  /// Unused sessions, with their last sequence numbers.
  std::vector<machine::SessionTag> idle_sessions_;
  std::deque<LocalCall> awaiting_session_;  // writes that wait for a session
  std::deque<ActiveCall> unsent_calls_;     // calls waiting for a leader or for a retry delay
  std::map<u64, ActiveCall> in_flight_;     // calls in flight, keyed by the attempt's client id
  std::vector<std::pair<u64, LocalCallResult>> replies_;
  u64 last_client_id_ = InProcessClient::kFirstClientId;
  Term term_;  // term of the last known leader
  Instant delayed_until_{0};
  Instant send_at_ = kNever;
  Instant expire_at_ = kNever;  // No call has an earlier deadline.
  std::string close_reason_;    // the reason given to close(); empty while open
};

}  // namespace snowflk::real
