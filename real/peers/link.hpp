// The connection to one peer: its handshake state, liveness timestamps and send queue.
//
// The logic is in links.hpp. Short urgent frames overtake long ones, so that a vote or an
// acknowledgment never waits behind megabytes of entries.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "core/base/types.hpp"
#include "real/net/stream.hpp"
#include "real/peers/report.hpp"

namespace snowflk::real {

enum class LinkState : u8 {
  connecting,  // outgoing TCP connect in progress
  greeting,    // waiting for the peer's hello
  naming,      // waiting for the peer to announce its replicated type
  up,          // handshake complete
};

struct Link {
  Link(u64 known_as, Stream through, Instant now)
      : number(known_as), stream(std::move(through)), heard(now), pinged(now) {}

  /// Queues `frame` behind all earlier ones.
  void send_in_order(Bytes frame);
  /// Queues `frame` ahead of the ordered frames that are not yet in the stream's buffer.
  void send_ahead(Bytes frame) { stream.output.append(frame); }
  /// Sends as much as the socket accepts.
  Stream::Health flush();
  /// The bytes that wait to be sent.
  [[nodiscard]] u64 waiting() const { return stream.output.size() + later_bytes; }

  u64 number;
  Stream stream;
  std::deque<std::vector<std::byte>> later;  // ordered frames that did not fit into `stream`
  u64 later_bytes = 0;
  LinkState state = LinkState::greeting;
  NodeId peer;  // unset on an incoming connection until its hello arrives
  bool dialled = false;
  u16 minor = 0;              // protocol version from the peer's hello
  u64 epoch = 0;              // identifies this connection to the core; 0 if not reported
  Instant heard;              // when the last frame arrived
  Instant pinged;             // when we last sent a ping
  bool passed_over = false;   // a frame of an unknown kind was skipped and logged
  Report report;              // the peer's latest status report
  Instant reported = kNever;  // when that report arrived
  bool owes_report = false;   // a status request is outstanding
  std::string ending;         // if nonempty, why the link will be closed in this loop iteration
};

}  // namespace snowflk::real
