// Exactly once (thesis §6.3): for each session, the number of its last call and the reply to it.
//
// They are replicated state. Only entries change them, and only the log's time and the log's bounds
// let them expire. A session that has expired is never used again, so no call runs twice.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/base/state.hpp"
#include "core/machine/node_command.hpp"

namespace snowflk::machine {

inline constexpr std::string_view kNoSessionText =
    "NOSESSION the session has expired, or was never opened";
inline constexpr std::string_view kOutdatedCallText =
    "OUTDATED the session has had a later call, and keeps only the reply to that";

/// A copyable value.
class Sessions {
 public:
  enum class Verdict : u8 {
    is_new,    // the machine carries it out
    repeated,  // it was carried out: reply_of() has the answer
    outdated,
    expired,
  };

  /// Returns the id of the new session. `index`, `time`: of the entry.
  u64 open(const SessionBounds& bounds, LogIndex index, WallTime time);
  /// Returns whether it was open.
  bool close(u64 session, WallTime time);

  [[nodiscard]] Verdict judge(const SessionTag& call, WallTime time) const;
  /// REQUIRES: the verdict on a call of `session` is `repeated`.
  [[nodiscard]] Bytes reply_of(u64 session) const { return sessions_[place_of(session)].reply; }
  /// REQUIRES: the verdict on `call` is `is_new`.
  void record(const SessionTag& call, Bytes reply, LogIndex index, WallTime time);

  /// Also counts those that have expired since the last one was opened.
  [[nodiscard]] std::size_t size() const { return sessions_.size(); }
  [[nodiscard]] u64 bytes() const { return bytes_; }

  /// Appends nothing if there is no session.
  void save(std::vector<std::byte>& out) const;
  /// Nothing if save() cannot have written `saved`.
  static std::optional<Sessions> load(Bytes saved);

 private:
  struct Session {
    u64 id = 0;
    u64 sequence = 0;  // of its last call; 0: it has had none
    LogIndex used_in;  // the entry of that call, or the one that has opened it
    WallTime used_at;
    std::vector<std::byte> reply{};
    SNOWFLK_STATE(id, sequence, used_in, used_at, reply);
  };

  /// size() if there is none.
  [[nodiscard]] std::size_t place_of(u64 session) const;
  [[nodiscard]] bool has_expired(const Session& session, WallTime time) const;
  template <class Is>
  void drop_if(Is is);
  void keep_bounds();

  std::vector<Session> sessions_;  // ascending by id
  SessionBounds bounds_;           // as the last entry has them that opened a session
  u64 bytes_ = 0;                  // of all replies
  SNOWFLK_STATE(sessions_, bounds_, bytes_);
};

}  // namespace snowflk::machine
