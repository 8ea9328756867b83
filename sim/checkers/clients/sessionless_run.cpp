#include "sim/checkers/clients/sessionless_run.hpp"

#include <algorithm>
#include <map>

#include "core/base/hash.hpp"
#include "core/trace/codec.hpp"
#include "core/wire/number.hpp"
#include "sim/checkers/clients/log_replay.hpp"
#include "sim/checkers/clients/typed_replay.hpp"
#include "sim/checkers/history/linearizability.hpp"
#include "sim/checkers/history/sessions.hpp"

namespace snowflk::sim {
namespace {

/// The session operation that a log entry encodes.
struct SessionEntry {
  enum class Kind : u8 { open, close, call };
  Kind kind = Kind::open;
  machine::SessionTag tag{};
  u64 command_hash = 0;  // for a call: hash of the command without the session wrapper
};

/// Reference model of client sessions, as specified in docs/run/SERVER.md.
class SessionModel {
 public:
  explicit SessionModel(const NodeBounds& bounds) : bounds_(bounds) {}

  /// Applies the entry at `index`. Returns true if it is a session call that must be executed.
  bool apply(const SessionEntry& session_entry, u64 index, WallTime time) {
    const auto has_expired = [&](const auto& it) {
      return static_cast<u64>(time.value - it.second.last_used_time.value) > bounds_.session_ms_max;
    };
    if (session_entry.kind == SessionEntry::Kind::open) {
      // Expired sessions count toward the limits until they are removed here.
      std::erase_if(open_sessions_, has_expired);
      // A session id is the entry's index followed by the low 16 bits of its timestamp.
      open_sessions_[index << 16 | (static_cast<u64>(time.value) & 0xffff)] = {0, index, time};
      evict_over_limit();
      return false;
    }
    const auto session = open_sessions_.find(session_entry.tag.session);
    if (session == open_sessions_.end()) return false;
    if (session_entry.kind == SessionEntry::Kind::close) {
      open_sessions_.erase(session);
      return false;
    }
    if (has_expired(*session) || session_entry.tag.sequence <= session->second.sequence) {
      return false;
    }
    session->second = {session_entry.tag.sequence, index, time};
    return true;
  }

  /// Records the size of the cached reply to a call that was just executed.
  void store_reply(const SessionEntry& call, u64 bytes) {
    open_sessions_.at(call.tag.session).bytes = bytes;
    evict_over_limit();
  }
  [[nodiscard]] SessionlessRun::SessionCount count() const {
    return {open_sessions_.size(), bytes()};
  }

 private:
  struct Session {
    u64 sequence = 0;
    u64 last_used_index = 0;
    WallTime last_used_time;
    u64 bytes = 0;
  };

  [[nodiscard]] u64 bytes() const {
    u64 sum = 0;
    for (const auto& [id, session] : open_sessions_) sum += session.bytes;
    return sum;
  }

  /// When a limit is exceeded, evicts least recently used sessions down to 7/8 of that limit.
  void evict_over_limit() {
    const auto eviction_target = [](u64 current, u64 bound) {
      return current > bound ? bound - bound / 8 : bound;
    };
    const u64 sessions_max = eviction_target(open_sessions_.size(), bounds_.sessions_max);
    const u64 bytes_max = eviction_target(bytes(), bounds_.session_bytes_max);
    while (open_sessions_.size() > 1 &&
           (open_sessions_.size() > sessions_max || bytes() > bytes_max)) {
      open_sessions_.erase(std::ranges::min_element(
          open_sessions_, {}, [](const auto& it) { return it.second.last_used_index; }));
    }
  }

  const NodeBounds& bounds_;
  std::map<u64, Session> open_sessions_;
};

/// The size of the RESP2 reply `resp` in the node's internal encoding (core/machine/reply.hpp): a
/// 1-byte tag per value, plus 4 bytes for a length or 8 for an integer.
u64 cached_reply_bytes(std::string_view resp) {
  u64 bytes = 0;
  while (!resp.empty()) {
    const std::string_view line = resp.substr(0, resp.find("\r\n"));
    resp.remove_prefix(line.size() + 2);
    if (line == "+OK" || line == "$-1" || line == "*-1") {
      bytes += 1;
    } else if (line.front() == '$') {
      const auto size = static_cast<u64>(wire::parse_integer(line.substr(1)).value_or(0));
      bytes += 5 + size;
      resp.remove_prefix(size + 2);
    } else {
      const u64 text_bytes = line.size() + (line.front() == '-' ? 5 : 4);
      bytes += line.front() == ':' ? 9 : line.front() == '*' ? 5 : text_bytes;
    }
  }
  return bytes;
}

/// Replaces each session entry in `log` with the command it wraps, or with a no-op if it was not
/// executed. `replay` supplies the replies. Returns the session counts at each log index.
template <class Replay>
std::vector<SessionlessRun::SessionCount> unwrap_session_entries(
    const std::map<u64, SessionEntry>& session_entries, const NodeBounds& bounds, Replay& replay,
    CommittedLog& log) {
  SessionModel sessions{bounds};
  std::vector<SessionlessRun::SessionCount> counts;
  for (u64 at = 0; at < log.entries().size(); ++at) {
    counts.push_back(sessions.count());
    const auto session_entry = session_entries.find(log.entries()[at].payload_hash);
    if (session_entry == session_entries.end()) continue;
    const bool is_executed = sessions.apply(session_entry->second, at + 1, log.entries()[at].time);
    log.set_payload_hash(at, is_executed ? session_entry->second.command_hash : hash64(Bytes{}, 0));
    // If the replay fails, the history checker reports the reason later.
    if (is_executed && replay.advance_to(log, at + 1)) {
      sessions.store_reply(session_entry->second, cached_reply_bytes(replay.reply(at)));
    }
  }
  counts.push_back(sessions.count());
  return counts;
}

u64 open_session_payload_hash(const NodeBounds& bounds) {
  std::vector<std::byte> payload;
  trace::encode(machine::NodeCommand{.op = machine::NodeOp::open_session,
                                     .bounds = {bounds.sessions_max, bounds.session_bytes_max,
                                                bounds.session_ms_max}},
                payload);
  return hash64(payload, 0);
}

/// Returns true if the command `name` exists and has `flag`.
bool has_flag(const kv::Service& service, std::string_view name, u16 flag) {
  const kv::CommandSpec* spec = service.commands().find(as_bytes(name));
  return spec != nullptr && (spec->flags & flag) != 0;
}

/// Decodes the session commands among `operations`, keyed by payload hash.
std::map<u64, SessionEntry> session_entries_of(const History& history,
                                               std::span<const OperationId> operations,
                                               const WorldOptions& options) {
  const kv::Service& service = kv::service_of(options.type);
  std::map<u64, SessionEntry> session_entries{{open_session_payload_hash(options.node), {}}};
  std::vector<std::string_view> words;
  for (const OperationId id : operations) {
    history.words(history.operation(id), words);
    const std::vector<std::byte> payload = payload_of(service, words);
    const auto node_command = machine::decode_node_command(payload);
    if (node_command && node_command->op == machine::NodeOp::close_session) {
      session_entries[hash64(payload, 0)] = {.kind = SessionEntry::Kind::close,
                                             .tag = {node_command->subject, 0}};
    } else if (const auto call = machine::decode_session_call(payload)) {
      const u64 command = hash64(payload_of(service, std::span{words}.subspan(3)), 0);
      session_entries[hash64(payload, 0)] = {SessionEntry::Kind::call, call->tag, command};
    }
  }
  return session_entries;
}

}  // namespace

SessionlessRun::SessionlessRun(const History& history, const CommittedLog& log,
                               const WorldOptions& options, u64 preloaded_entry_count)
    : original_history_(history), original_log_(log) {
  const kv::Service& service = kv::service_of(options.type);
  std::vector<OperationId> admin_operations;
  for (u32 at = 0; at < history.operations().size(); ++at) {
    const std::string_view name = history.word(history.operations()[at], 0);
    if (name.contains('.') && has_flag(service, name, kv::kNodeCommand)) {
      admin_operations.push_back({at});
    }
  }
  if (admin_operations.empty()) return;
  const auto merged = merge_calls(
      history, [&](std::string_view name) { return has_flag(service, name, kv::kReadOnly); });
  if (merged && merged->conflicting_attempts) {
    finding_ = violation_of("exactly_once",
                            retry_mismatch_message(history, *merged->conflicting_attempts));
  }
  history_ = merged ? merged->history : history;
  for (const OperationId id : admin_operations) {
    if (tag_of(history, history.operation(id))) continue;
    Operation failed = history.operation(id);
    failed.outcome = Outcome::failed;
    history_->rewrite(id, 0, failed);
  }
  const std::map<u64, SessionEntry> session_entries =
      session_entries_of(history, admin_operations, options);
  log_ = log;
  if (service.type() != nullptr) {
    TypedReplay replay{*history_, service, TypedReplay::ReloadMode::without_reloads};
    session_counts_ = unwrap_session_entries(session_entries, options.node, replay, *log_);
  } else {
    LogReplay replay{*history_, preloaded_entry_count};
    session_counts_ = unwrap_session_entries(session_entries, options.node, replay, *log_);
  }
}

}  // namespace snowflk::sim
