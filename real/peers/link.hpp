// The connection to one peer: its handshake state, liveness timestamps and send queue.
//
// The logic is in links.hpp. Short urgent frames overtake long ones, so that a vote or an
// acknowledgment never waits behind megabytes of entries.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "core/base/types.hpp"
#include "real/net/stream.hpp"
#include "real/peers/status_report.hpp"

namespace snowflk::real {

enum class LinkState : u8 {
  connecting,      // outgoing TCP connect in progress
  awaiting_hello,  // waiting for the peer's hello
  awaiting_type,   // waiting for the peer to announce its replicated type
  up,              // handshake complete
};

struct Link {
  Link(u64 link_number, Stream connection, Instant now)
      : number(link_number), stream(std::move(connection)), last_received(now), last_ping(now) {}

  /// Queues `frame` behind all earlier ones.
  void send_in_order(Bytes frame);
  /// Queues `frame` ahead of the ordered frames that are not yet in the stream's buffer.
  void send_urgent(Bytes frame) { stream.output.append(frame); }
  /// Sends as much as the socket accepts.
  Stream::StreamState flush();
  /// The bytes that wait to be sent.
  [[nodiscard]] u64 unsent_bytes() const { return stream.output.size() + backlog_bytes; }

  u64 number;
  Stream stream;
  std::deque<std::vector<std::byte>> backlog;  // ordered frames that did not fit into `stream`
  u64 backlog_bytes = 0;
  LinkState state = LinkState::awaiting_hello;
  NodeId peer;  // unset on an incoming connection until its hello arrives
  bool outgoing = false;
  u16 minor = 0;                       // protocol version from the peer's hello
  u64 epoch = 0;                       // identifies this connection to the core; 0 if not reported
  Instant last_received;               // when the last frame arrived
  Instant last_ping;                   // when we last sent a ping
  bool skipped_unknown_frame = false;  // a frame of an unknown kind was skipped and logged
  StatusReport report;                 // the peer's latest status report
  Instant reported_at = kNever;        // when that report arrived
  bool report_pending = false;         // a status request is outstanding
  /// Set until the first report, if the peer's security settings must be compared first.
  std::optional<std::vector<std::byte>> held_frames;
  std::string close_reason;  // if nonempty, why the link will be closed in this loop iteration
};

}  // namespace snowflk::real
