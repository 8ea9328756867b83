// What a simulated client with a session sends: it opens one, numbers its writes, and repeats them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/prng.hpp"
#include "core/base/state.hpp"
#include "sim/base/history.hpp"

namespace snowflk::sim {

/// A copyable value.
class Session {
 public:
  /// Turns the write in `words` into what the client sends next. That may be an earlier call.
  void wrap(std::vector<std::string>& words);
  /// The last operation of the client has ended. `reply`: in RESP2.
  void ended(Outcome outcome, std::string_view reply, Prng& prng);
  /// The next command closes the session. The client goes on using it until it is refused.
  void close() {
    if (!id_.empty()) late_ = {"SNOWFLK.SESSION", "CLOSE", id_};
  }

 private:
  enum class Sent : u8 { other, open, call };

  std::string id_;  // empty: it has none
  u64 sequence_ = 0;
  std::vector<std::string> call_;     // that it repeats; empty: none
  std::vector<std::string> earlier_;  // the call before that
  std::vector<std::string> late_;  // an attempt of an earlier call that comes next, as if delayed
  u32 failures_ = 0;               // of attempts, in a row
  Sent sent_ = Sent::other;
  SNOWFLK_STATE(id_, sequence_, call_, earlier_, late_, failures_, sent_);
};

}  // namespace snowflk::sim
