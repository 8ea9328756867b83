#include "core/machine/sessions.hpp"

#include <algorithm>
#include <utility>

#include "core/base/hash.hpp"
#include "core/machine/index_epoch.hpp"
#include "core/trace/codec.hpp"

namespace snowflk::machine {
namespace {

/// In the first epoch, a session id combines its entry's index with this many timestamp bits.
constexpr u64 kSessionIdTimestampBits = 16;
/// A session's reply buffer is reused only up to this capacity.
constexpr std::size_t kReusedBufferBytesMax = 256;

struct SavedSession {
  static constexpr std::string_view kName = "session";
  u64 id = 0;
  u64 sequence = 0;
  LogIndex used_in;
  WallTime used_at;
  Bytes reply;
  SNOWFLK_FIELDS(SavedSession, id, sequence, used_in, used_at, reply);
};

/// After the first epoch, the index is too long to add the timestamp and stay below 2^53, so the id
/// is a hash of both. The timestamp separates clusters that were restored into the same epoch.
u64 session_id_of(LogIndex index, WallTime time, u16 version) {
  const auto ms = static_cast<u64>(time.value);
  if (version >= kEpochsMinVersion && epoch_of(index) != 0) {
    return u64{1} << 52 | mix64(index.value ^ mix64(ms)) >> 13;
  }
  return index.value << kSessionIdTimestampBits | (ms & ((1U << kSessionIdTimestampBits) - 1));
}

}  // namespace

std::size_t Sessions::index_of(u64 session) const {
  const auto found = std::ranges::lower_bound(sessions_, session, {}, &Session::id);
  if (found == sessions_.end() || found->id != session) return sessions_.size();
  return static_cast<std::size_t>(found - sessions_.begin());
}

/// Log timestamps never decrease, so the difference is not negative.
bool Sessions::has_expired(const Session& session, WallTime time) const {
  return static_cast<u64>(time.value) - static_cast<u64>(session.used_at.value) > bounds_.idle_ms;
}

template <class Predicate>
void Sessions::drop_if(Predicate predicate) {
  std::erase_if(sessions_, predicate);
  bytes_ = 0;
  for (const Session& session : sessions_) bytes_ += session.reply.size();
}

u64 Sessions::open(const SessionBounds& bounds, LogIndex index, WallTime time, u16 version) {
  // Expire under the old limits first, so that a longer idle timeout cannot revive a session.
  drop_if([&](const Session& session) { return has_expired(session, time); });
  bounds_ = bounds;
  u64 id = session_id_of(index, time, version);
  while (index_of(id) != sessions_.size()) id += 1;
  sessions_.insert(std::ranges::lower_bound(sessions_, id, {}, &Session::id),
                   {.id = id, .used_in = index, .used_at = time});
  evict_over_limits();
  return id;
}

bool Sessions::close(u64 session, WallTime time) {
  const std::size_t position = index_of(session);
  if (position == sessions_.size()) return false;
  const bool was_open = !has_expired(sessions_[position], time);
  bytes_ -= sessions_[position].reply.size();
  sessions_.erase(sessions_.begin() + static_cast<std::ptrdiff_t>(position));
  if (sessions_.empty()) bounds_ = {};  // Match what save() and load() would yield.
  return was_open;
}

Sessions::Verdict Sessions::classify(const SessionTag& call, WallTime time) const {
  const std::size_t position = index_of(call.session);
  if (position == sessions_.size() || has_expired(sessions_[position], time)) {
    return Verdict::expired;
  }
  if (call.sequence == sessions_[position].sequence) return Verdict::repeated;
  return call.sequence < sessions_[position].sequence ? Verdict::outdated : Verdict::is_new;
}

void Sessions::record(const SessionTag& call, Bytes reply, LogIndex index, WallTime time) {
  SNOWFLK_ASSERT(classify(call, time) == Verdict::is_new);
  Session& session = sessions_[index_of(call.session)];
  bytes_ = bytes_ - session.reply.size() + reply.size();
  if (session.reply.capacity() > kReusedBufferBytesMax) session.reply = std::vector<std::byte>{};
  session.reply.assign(reply.begin(), reply.end());
  session.sequence = call.sequence;
  session.used_in = index;
  session.used_at = time;
  evict_over_limits();
}

/// When a limit is exceeded, evicts least recently used sessions down to 7/8 of the limit, which
/// amortizes the sort. The most recently used session always stays.
void Sessions::evict_over_limits() {
  const bool over_session_limit = sessions_.size() > bounds_.sessions;
  const bool over_byte_limit = bytes_ > bounds_.bytes;
  if (!over_session_limit && !over_byte_limit) return;
  std::vector<std::pair<LogIndex, u64>> by_last_use;
  by_last_use.reserve(sessions_.size());
  for (const Session& session : sessions_) {
    by_last_use.emplace_back(session.used_in, session.reply.size());
  }
  std::ranges::sort(by_last_use);
  const u64 sessions_max = bounds_.sessions - (over_session_limit ? bounds_.sessions / 8 : 0);
  const u64 bytes_max = bounds_.bytes - (over_byte_limit ? bounds_.bytes / 8 : 0);
  std::size_t first = 0;
  for (u64 bytes = bytes_; first + 1 < by_last_use.size(); ++first) {
    if (by_last_use.size() - first <= sessions_max && bytes <= bytes_max) break;
    bytes -= by_last_use[first].second;
  }
  drop_if([&](const Session& session) { return session.used_in < by_last_use[first].first; });
}

void Sessions::save(std::vector<std::byte>& out) const {
  if (sessions_.empty()) return;
  trace::encode(bounds_, out);
  for (const Session& stored_session : sessions_) {
    trace::encode(SavedSession{stored_session.id, stored_session.sequence, stored_session.used_in,
                               stored_session.used_at, stored_session.reply},
                  out);
  }
}

std::optional<Sessions> Sessions::load(Bytes snapshot) {
  Sessions loaded;
  if (snapshot.empty()) return loaded;
  const auto bounds = trace::decode<SessionBounds>(snapshot);
  if (!bounds) return std::nullopt;
  loaded.bounds_ = *bounds;
  while (!snapshot.empty()) {
    const auto saved = trace::decode<SavedSession>(snapshot);
    if (!saved || (loaded.size() != 0 && saved->id <= loaded.sessions_.back().id)) {
      return std::nullopt;
    }
    loaded.sessions_.push_back({.id = saved->id,
                                .sequence = saved->sequence,
                                .used_in = saved->used_in,
                                .used_at = saved->used_at,
                                .reply = {saved->reply.begin(), saved->reply.end()}});
    loaded.bytes_ += saved->reply.size();
  }
  return loaded;
}

}  // namespace snowflk::machine
