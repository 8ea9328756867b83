// What Raft asks for after a call: messages to send, entries to store, reads to answer.
//
// The owner reuses it from call to call, and clears it.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/raft/events.hpp"
#include "core/raft/messages.hpp"

namespace snowflk::raft {

/// When a message may be sent. `durable`: it depends on stored state, so it waits until everything
/// that was issued before it is durable. `open`: at once.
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

/// `read` may be answered from any state at or after `index`. If not confirmed: ask again.
struct ReadOutcome {
  ReadId read;
  LogIndex index;
  bool confirmed = false;
};

/// The entries of the received AppendEntries that were added to the log, and whose payloads are to
/// be stored.
struct Stored {
  LogIndex first;
  u32 skipped = 0;  // entries of the message before `first`, which the log had
  u32 count = 0;
};

struct Output {
  std::vector<Outgoing> messages;
  std::vector<ReadOutcome> reads;
  std::vector<Event> events;
  LogIndex truncated_from;  // zero: nothing was. Truncate before storing.
  Stored stored;            // count zero: nothing was.
  LogIndex no_op;           // zero: none. The index of the no-op that a new leader appended.
  LogIndex configured;      // zero: none. The index of a configuration that the leader appended.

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
