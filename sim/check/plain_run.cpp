#include "sim/check/plain_run.hpp"

#include <algorithm>
#include <map>

#include "core/base/hash.hpp"
#include "core/trace/codec.hpp"
#include "sim/history/linearizability.hpp"
#include "sim/history/sessions.hpp"

namespace snowflk::sim {
namespace {

/// What an entry with some payload is.
struct Meaning {
  enum class Kind : u8 { open, close, call };
  Kind kind = Kind::open;
  machine::SessionTag tag{};
  u64 command_hash = 0;  // of a call, without its session
};

/// Sessions as docs/build-on/FORMAT.md describes them. It does not know the sizes of replies, so
/// these must stay within session_bytes_max.
class SessionModel {
 public:
  explicit SessionModel(const NodeBounds& bounds) : bounds_(bounds) {}

  /// Returns whether the entry at `index` is a call that runs.
  bool take(const Meaning& meaning, u64 index, WallTime time) {
    std::erase_if(open_, [&](const auto& it) {
      return static_cast<u64>(time.value - it.second.used_at.value) > bounds_.session_ms_max;
    });
    if (meaning.kind == Meaning::Kind::open) {
      open_[index << 16 | (static_cast<u64>(time.value) & 0xffff)] = {0, index, time};
      if (open_.size() > bounds_.sessions_max)
        keep(bounds_.sessions_max - bounds_.sessions_max / 8);
      return false;
    }
    const auto session = open_.find(meaning.tag.session);
    if (session == open_.end()) return false;
    if (meaning.kind == Meaning::Kind::close) {
      open_.erase(session);
      return false;
    }
    if (meaning.tag.sequence <= session->second.sequence) return false;
    session->second = {meaning.tag.sequence, index, time};
    return true;
  }

 private:
  struct Session {
    u64 sequence = 0;
    u64 used_in = 0;
    WallTime used_at;
  };

  void keep(u64 sessions) {
    while (open_.size() > sessions) {
      open_.erase(
          std::ranges::min_element(open_, {}, [](const auto& it) { return it.second.used_in; }));
    }
  }

  const NodeBounds& bounds_;
  std::map<u64, Session> open_;
};

u64 hash_of_open(const NodeBounds& bounds) {
  std::vector<std::byte> payload;
  trace::encode(machine::NodeCommand{.op = machine::NodeOp::open_session,
                                     .bounds = {bounds.sessions_max, bounds.session_bytes_max,
                                                bounds.session_ms_max}},
                payload);
  return hash64(payload, 0);
}

/// Empty if the service refuses the words.
std::vector<std::byte> encoded(const kv::Service& service,
                               std::span<const std::string_view> words) {
  std::vector<Bytes> args;
  for (const std::string_view word : words) args.push_back(as_bytes(word));
  std::vector<std::byte> payload;
  static_cast<void>(service.encode(args, payload));
  return payload;
}

bool has_flag(const kv::Service& service, std::string_view name, u16 flag) {
  const kv::CommandSpec* spec = service.commands().find(as_bytes(name));
  return spec != nullptr && (spec->flags & flag) != 0;
}

/// By the hash of the payload.
std::map<u64, Meaning> meanings_of(const History& history, std::span<const OperationId> operations,
                                   const WorldOptions& options) {
  const kv::Service& service = kv::service_of(options.type);
  std::map<u64, Meaning> meanings{{hash_of_open(options.node), {}}};
  std::vector<std::string_view> words;
  for (const OperationId id : operations) {
    history.words(history.operation(id), words);
    const std::vector<std::byte> payload = encoded(service, words);
    const auto own = machine::decode_node_command(payload);
    if (own && own->op == machine::NodeOp::close_session) {
      meanings[hash64(payload, 0)] = {.kind = Meaning::Kind::close, .tag = {own->subject, 0}};
    } else if (const auto call = machine::decode_session_call(payload)) {
      const u64 command = hash64(encoded(service, std::span{words}.subspan(3)), 0);
      meanings[hash64(payload, 0)] = {Meaning::Kind::call, call->tag, command};
    }
  }
  return meanings;
}

}  // namespace

PlainRun::PlainRun(const History& history, const CommittedLog& log, const WorldOptions& options)
    : recorded_(history), committed_(log) {
  const kv::Service& service = kv::service_of(options.type);
  std::vector<OperationId> of_node;
  for (u32 at = 0; at < history.operations().size(); ++at) {
    const std::string_view name = history.word(history.operations()[at], 0);
    if (name.contains('.') && has_flag(service, name, kv::kOfNode)) of_node.push_back({at});
  }
  if (of_node.empty()) return;
  auto merged = merge_calls(
      history, [&](std::string_view name) { return has_flag(service, name, kv::kReadOnly); });
  if (merged && merged->differing) {
    finding_ = Violation{.property = "exactly_once",
                         .kind = ViolationKind::linearizability,
                         .sentence = describe(history, merged->differing->second) +
                                     " repeats a call that got another reply: " +
                                     describe(history, merged->differing->first)};
  }
  history_ = merged ? std::move(merged->history) : history;
  for (const OperationId id : of_node) {
    if (tag_of(history, history.operation(id))) continue;
    Operation failed = history.operation(id);
    failed.outcome = Outcome::failed;
    history_->rewrite(id, 0, failed);
  }
  const std::map<u64, Meaning> meanings = meanings_of(history, of_node, options);
  SessionModel sessions{options.node};
  log_ = log;
  for (u64 at = 0; at < log.entries().size(); ++at) {
    const CommittedEntry& entry = log.entries()[at];
    const auto meaning = meanings.find(entry.payload_hash);
    if (meaning == meanings.end()) continue;
    const bool runs = sessions.take(meaning->second, at + 1, entry.time);
    log_->set_payload_hash(at, runs ? meaning->second.command_hash : hash64(Bytes{}, 0));
  }
}

}  // namespace snowflk::sim
