#include "sim/engine/clients/session.hpp"

#include <utility>

namespace snowflk::sim {
namespace {

/// After this many failures, the client abandons the call or sends one write without a session.
constexpr u32 kFailuresMax = 4;

}  // namespace

void Session::wrap(std::vector<std::string>& words) {
  if (failures_ == kFailuresMax) {
    failures_ = 0;
    previous_call_ = std::exchange(current_session_call_, {});
    if (id_.empty()) return;
  }
  if (id_.empty()) {
    words = {"SNOWFLK.SESSION", "OPEN"};
    last_request_kind_ = SentRequestKind::open;
    return;
  }
  if (!queued_command_.empty()) {
    words = std::exchange(queued_command_, {});
    return;
  }
  if (current_session_call_.empty()) {
    sequence_ += 1;
    current_session_call_ = {"SNOWFLK.CALL", id_, std::to_string(sequence_)};
    current_session_call_.insert(current_session_call_.end(), words.begin(), words.end());
  }
  words = current_session_call_;
  last_request_kind_ = SentRequestKind::call;
}

void Session::ended(Outcome outcome, std::string_view reply, Prng& prng) {
  const SentRequestKind sent = std::exchange(last_request_kind_, SentRequestKind::other);
  if (sent == SentRequestKind::other) return;
  failures_ = outcome == Outcome::ok ? 0 : failures_ + 1;
  if (outcome != Outcome::ok) return;
  if (sent == SentRequestKind::open && reply.starts_with(':')) {
    id_ = reply.substr(1, reply.size() - 3);
    sequence_ = 0;
  } else if (reply.starts_with("-NOSESSION")) {
    *this = {};
  } else if (!prng.chance({1, 4})) {  // One time in four, retry as if the reply were lost.
    if (prng.chance({1, 8})) queued_command_ = previous_call_;
    previous_call_ = std::exchange(current_session_call_, {});
  }
}

}  // namespace snowflk::sim
