// The connection to one peer: its state, the time of its last sign of life, the frames to send.
//
// It is a record; the logic is in links.hpp. Short urgent frames overtake the long ones, so that a
// vote or an acknowledgment never waits behind megabytes of entries.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "core/base/types.hpp"
#include "real/net/stream.hpp"
#include "real/peers/report.hpp"

namespace snowflk::real {

enum class LinkState : u8 {
  connecting,  // dialled; the other end has not accepted yet
  greeting,    // the other end has not sent its hello yet
  naming,      // it has sent its hello, and must say next what it replicates
  up,          // other frames may follow
};

struct Link {
  Link(u64 known_as, Stream through, Instant now)
      : number(known_as), stream(std::move(through)), heard(now), pinged(now) {}

  /// Queues `frame` behind all earlier ones.
  void send_in_order(Bytes frame);
  /// Queues `frame` ahead of those of send_in_order() that the stream does not have yet.
  void send_ahead(Bytes frame) { stream.output.append(frame); }
  /// Sends as much as the other end takes.
  Stream::Health flush();
  /// The bytes that wait to be sent.
  [[nodiscard]] u64 waiting() const { return stream.output.size() + later_bytes; }

  u64 number;
  Stream stream;
  std::deque<std::vector<std::byte>> later;  // frames, in order; none while `stream` has room
  u64 later_bytes = 0;
  LinkState state = LinkState::greeting;
  NodeId peer;  // nobody: accepted, and its hello has not come yet
  bool dialled = false;
  u16 minor = 0;              // of its hello
  u64 epoch = 0;              // by which the core knows it; 0: it does not
  Instant heard;              // when bytes last came
  Instant pinged;             // when we last sent a ping
  bool passed_over = false;   // it has sent a frame of an unknown kind
  Report report;              // what the peer has last said of itself
  Instant reported = kNever;  // when that came; never: it has not
  bool owes_report = false;   // it was asked, and has not answered
  std::string ending;         // why to close it at the end of the turn; empty: do not
};

}  // namespace snowflk::real
