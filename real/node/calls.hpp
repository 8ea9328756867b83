// The calls that a program has given to its node. Each is sent until it has an answer, or its time
// is over. For the server's thread.
//
// A session keeps only the reply to its last call. So each write that is under way has a session
// of its own, in which it can be sent again. The next write takes that session over.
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
#include "real/server/resident.hpp"

namespace snowflk::real {

struct CallError {
  machine::ErrorKind kind{};
  std::string text;
};
using CallEnd = std::expected<wire::RespValue, CallError>;

/// A reply of the core, as a client on a socket would get it.
CallEnd end_of(Bytes reply);

struct LocalCall {
  enum class Kind : u8 {
    read,
    write,
    order,  // a change of the members or a transfer; it is sent once
  };
  Kind kind = Kind::read;
  std::vector<std::byte> command;
  Instant deadline;
  std::move_only_function<void(CallEnd)> end;  // It is called once.
};

class LocalCalls {
 public:
  /// `patience`: the time that each call has.
  LocalCalls(std::size_t sessions, Duration patience);

  void add(LocalCall call);
  /// Notes the replies that are for these calls.
  void take(std::span<const node::Reply> replies);
  void settle(const node::Node& node, StepTarget& target, Instant now);
  [[nodiscard]] Instant deadline() const;
  void hold_until(Instant end) { held_until_ = end; }

  /// From now on it sends nothing. Calls that the node has not got end with `why`.
  void close(const std::string& why);
  /// The node answers no more: all calls end.
  void abandon(const std::string& why);

 private:
  /// What was sent last for a call.
  enum class Attempt : u8 {
    plain,       // the command without a session
    opening,     // the opening of a session
    in_session,  // the command in its session
  };
  struct Begun {
    LocalCall call;
    machine::SessionTag tag{};  // of a write; its session is 0 until one is open
    Attempt attempt = Attempt::plain;
    bool goes_plain = false;  // No session could be opened for the next attempt.
    Instant not_before{0};
    std::string refusal{};  // of the last attempt
    std::string doubt{};    // why it may have been carried out; empty: it cannot

    [[nodiscard]] bool changes() const {
      return call.kind != LocalCall::Kind::read && attempt != Attempt::opening;
    }
  };

  void judge_replies(Instant now);
  void judge_opening(Begun begun, const CallEnd& reply, Instant now);
  void judge_error(Begun begun, CallError error, Instant now);
  void try_again(Begun begun, Instant when);
  void finish(Begun begun, CallEnd end);
  void give_up(Begun begun, const std::string& why);
  void follow_leader(const node::Node& node, StepTarget& target);
  void expire(const node::Node& node, StepTarget& target, Instant now);
  void give_sessions();
  void send_due(StepTarget& target, Instant now);
  void send(Begun begun, StepTarget& target);

  std::size_t sessions_max_;
  Duration least_time_;                    // that a call must have left for another attempt
  std::size_t writing_ = 0;                // writes in due_ and sent_
  std::vector<machine::SessionTag> idle_;  // open sessions, with the number of their last call
  std::deque<LocalCall> queued_;           // writes that wait for a session
  std::deque<Begun> due_;                  // They wait for a leader, or rest after a refusal.
  std::map<u64, Begun> sent_;              // by the client number of the attempt
  std::vector<std::pair<u64, CallEnd>> replies_;
  u64 last_client_ = Resident::kFirstClient;
  Term term_;  // of the last leader that was known
  Instant held_until_{0};
  Instant send_at_ = kNever;
  Instant expire_at_ = kNever;  // No call has an earlier deadline.
  std::string closed_;          // why; empty: it is not
};

}  // namespace snowflk::real
