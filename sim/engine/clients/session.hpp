// The client side of exactly-once sessions: opens a session, numbers writes, and retries them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/prng.hpp"
#include "core/base/state.hpp"
#include "sim/base/history.hpp"

namespace snowflk::sim {

class Session {
 public:
  /// Wraps `words` in a session call, or replaces it with a session command or a retry.
  void wrap(std::vector<std::string>& words);
  /// Handles the completion of the client's last operation. `reply` is in RESP2.
  void ended(Outcome outcome, std::string_view reply, Prng& prng);
  /// Closes the session with the next command. The client keeps using its id until it is rejected.
  void close() {
    if (!id_.empty()) queued_command_ = {"SNOWFLK.SESSION", "CLOSE", id_};
  }

 private:
  enum class SentRequestKind : u8 { other, open, call };

  std::string id_;  // empty if no session is open
  u64 sequence_ = 0;
  std::vector<std::string> current_session_call_;  // the call being retried, if any
  std::vector<std::string> previous_call_;
  std::vector<std::string> queued_command_;  // sent next: a delayed duplicate, or a CLOSE
  u32 failures_ = 0;                         // consecutive failed attempts
  SentRequestKind last_request_kind_ = SentRequestKind::other;
  SNOWFLK_STATE(id_, sequence_, current_session_call_, previous_call_, queued_command_, failures_,
                last_request_kind_);
};

}  // namespace snowflk::sim
