// Client sessions for exactly-once semantics (Raft thesis §6.3). Each session stores the sequence
// number of its last request and the reply.
//
// Sessions are replicated state. Only log entries change them, and expiry uses only timestamps and
// limits from the log. An expired session is never revived, so no request executes twice.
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

class Sessions {
 public:
  enum class Verdict : u8 {
    is_new,    // not seen before: apply it
    repeated,  // a duplicate of the last request: reply_of() has the cached reply
    outdated,
    expired,
  };

  /// Opens a session and returns its id. `index`, `time` and the protocol `version` are those of
  /// the log entry.
  u64 open(const SessionBounds& bounds, LogIndex index, WallTime time, u16 version);
  /// Closes the session. Returns false if it is unknown or had expired.
  bool close(u64 session, WallTime time);

  [[nodiscard]] Verdict classify(const SessionTag& call, WallTime time) const;
  /// The cached reply. REQUIRES: a request of `session` was classified as `repeated`.
  [[nodiscard]] Bytes reply_of(u64 session) const { return sessions_[index_of(session)].reply; }
  /// Caches the reply to a request. REQUIRES: `call` was classified as `is_new`.
  void record(const SessionTag& call, Bytes reply, LogIndex index, WallTime time);

  /// The number of sessions, including expired ones that the next open() will remove.
  [[nodiscard]] std::size_t size() const { return sessions_.size(); }
  [[nodiscard]] u64 bytes() const { return bytes_; }

  /// Serializes the sessions for a snapshot. Appends nothing if there are none.
  void save(std::vector<std::byte>& out) const;
  /// Restores the output of save(). Returns nullopt if `snapshot` is malformed.
  static std::optional<Sessions> load(Bytes snapshot);

 private:
  struct Session {
    u64 id = 0;
    u64 sequence = 0;  // sequence number of the last request, or 0
    LogIndex used_in;  // log index of the last request, or of the entry that opened the session
    WallTime used_at;
    std::vector<std::byte> reply{};
    SNOWFLK_STATE(id, sequence, used_in, used_at, reply);
  };

  /// The session's index in `sessions_`, or size() if it is not found.
  [[nodiscard]] std::size_t index_of(u64 session) const;
  [[nodiscard]] bool has_expired(const Session& session, WallTime time) const;
  template <class Predicate>
  void drop_if(Predicate predicate);
  void evict_over_limits();

  std::vector<Session> sessions_;  // ascending by id
  SessionBounds bounds_;           // from the most recent `open_session` entry
  u64 bytes_ = 0;                  // total size of the cached replies
  SNOWFLK_STATE(sessions_, bounds_, bytes_);
};

}  // namespace snowflk::machine
