// The output of a call into Raft: messages to send, entries to persist and reads to serve.
//
// The caller processes it, clears it and reuses it for the next call.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/raft/events.hpp"
#include "core/raft/messages.hpp"

namespace snowflk::raft {

/// When a message may be sent. `durable`: only after all writes issued before it are durable,
/// because it depends on persistent state. `open`: immediately.
enum class Gate : u8 { durable, open };

/// `to` may be the node itself: a leader acknowledges its own entries, a candidate votes for
/// itself, and these messages arrive once the state is durable. The entries of an AppendEntries are
/// taken from the log as it is now.
struct Outgoing {
  NodeId to;
  Gate gate = Gate::durable;
  Message message;
  SNOWFLK_STATE(to, gate, message);
};

/// A ReadIndex result. If confirmed, the read may be served once `index` is applied. Otherwise the
/// caller must retry.
struct ReadOutcome {
  ReadId read;
  LogIndex index;
  bool confirmed = false;
};

/// The entries of the received AppendEntries that were added to the log, and whose payloads are to
/// be stored.
struct Stored {
  LogIndex first;
  u32 skipped = 0;  // leading entries of the message that the log already had
  u32 count = 0;
};

struct Output {
  std::vector<Outgoing> messages;
  std::vector<ReadOutcome> reads;
  std::vector<Event> events;
  LogIndex truncated_from;  // first index to truncate before appending, or 0
  Stored stored;            // entries to append; the count is 0 if there are none
  LogIndex no_op;           // index of the no-op that a new leader appended, or 0
  LogIndex configured;      // index of a configuration that the leader appended, or 0

  void clear() {
    messages.clear();
    reads.clear();
    events.clear();
    truncated_from = LogIndex{};
    stored = Stored{};
    no_op = LogIndex{};
    configured = LogIndex{};
  }
};

}  // namespace snowflk::raft
