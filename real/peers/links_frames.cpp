// Sends and receives frames on established links: core messages, pings and status reports.
#include <utility>
#include <variant>

#include "core/base/assert.hpp"
#include "core/trace/codec.hpp"
#include "real/os/log.hpp"
#include "real/peers/links.hpp"
#include "real/peers/security_settings.hpp"

namespace snowflk::real {
namespace {

constexpr std::size_t kPeerInputBytesMax = 2 * std::size_t{wire::kFrameBytesMax};

/// Whether a frame may overtake queued ones: true for short frames on which an election or a reply
/// may wait. A heartbeat is not urgent: if it overtook entries, the follower would reject it, and
/// the leader would resend them all.
bool is_urgent(const node::Send& send) {
  if (send.channel != node::Channel::datagram) return false;
  const auto kind = wire::frame_kind(send.frame);
  return kind && kind != wire::kFrameKindOf<raft::AppendEntries> &&
         kind != wire::kFrameKindOf<wire::Forward> &&
         kind != wire::kFrameKindOf<wire::ForwardReply>;
}

}  // namespace

// ---- Frames in -------------------------------------------------------------------------------

void Links::on_ready(const PollEvent& ready, Instant now) {
  const auto found = links_.find(ready.token.number);
  if (found == links_.end() || !found->second.close_reason.empty()) return;
  Link& link = found->second;
  if (link.state == LinkState::connecting) {
    if (ready.writable) on_connected(link);
    return;
  }
  if (!ready.readable) return;  // Only writable: output is flushed later in this iteration.
  const auto stream_state = link.stream.receive(kPeerInputBytesMax);
  if (link.state != LinkState::up) check_tls(link);
  read_frames(link, now);
  if (stream_state == Stream::StreamState::closed) end(link, link.stream.close_error());
}

void Links::read_frames(Link& link, Instant now) {
  while (link.close_reason.empty()) {
    const Bytes unread = link.stream.input.unread();
    const auto length = wire::frame_length(sender_.cluster, unread);
    if (!length) return end(link, fault_text(length.error()));
    if (!*length || unread.size() < **length) return;
    on_frame(link, unread.first(**length), now);
    link.stream.input.consume(**length);
  }
}

void Links::on_frame(Link& link, Bytes frame, Instant now) {
  link.last_received = now;
  Bytes rest = frame;
  const auto header = trace::decode<wire::FrameHeader>(rest);
  SNOWFLK_ASSERT(header.has_value());  // frame_length() has checked the header.
  const auto kind = wire::frame_kind(frame);
  if (kind == wire::kFrameKindOf<wire::Hello>) return on_hello(link, frame);
  if (link.state == LinkState::awaiting_type ||
      kind == wire::kFrameKindOf<wire::ReplicatedTypeInfo>) {
    return on_type_announcement(link, frame);
  }
  if (link.state != LinkState::up) return end(link, "the peer sent a frame before its hello");
  if (header->from != link.peer) {
    return end(link, "the peer sent a frame with the id of another node");
  }
  if (header->kind == wire::kRetiredHandshakeKind) return;
  if (kind == wire::kFrameKindOf<wire::Ping>) return on_ping(link, frame);
  if (kind == wire::kFrameKindOf<wire::Report>) return on_report(link, frame);
  if (!link.held_frames) {
    return input_sink_.step(node::FrameReceived{.from = link.peer, .frame = frame});
  }
  link.held_frames->insert(link.held_frames->end(), frame.begin(), frame.end());
  if (link.held_frames->size() > kPeerInputBytesMax) end(link, "the peer sends no status report");
}

/// Compares the security settings in the link's first report, and delivers the frames before it.
void Links::release_held_frames(Link& link) {
  const std::vector<std::byte> held = *std::exchange(link.held_frames, std::nullopt);
  if (compares_security_ && find_peer(link.peer)->listed) {
    const auto compared = check_not_weaker(config_, secrets_.users, link.report,
                                           fmt::format("member {}", link.peer.value));
    if (!compared) {
      refusal_ = compared.error().text;
      return end(link, "this node is less protected");
    }
  }
  for (Bytes rest = held; !rest.empty() && link.close_reason.empty();) {
    const std::size_t length = **wire::frame_length(sender_.cluster, rest);
    on_frame(link, rest.first(length), link.last_received);
    rest = rest.subspan(length);
  }
}

void Links::on_ping(Link& link, Bytes bytes) {
  const auto frame = wire::decode(sender_.cluster, bytes);
  if (!frame) return end(link, fault_text(frame.error()));
  const auto& ping = std::get<wire::Ping>(frame->body);
  if (ping.answer) return;  // on_frame() has already recorded that the peer is alive.
  wire::encode(sender_, wire::Ping{.token = ping.token, .answer = true}, link.stream.output.back());
}

// ---- Reports ----------------------------------------------------------------------------------

void Links::on_report(Link& link, Bytes bytes) {
  const auto frame = wire::decode(sender_.cluster, bytes);
  if (!frame) return end(link, fault_text(frame.error()));
  const auto& message = std::get<wire::Report>(frame->body);
  if (!message.asks) {
    link.report = StatusReport{as_text(message.text)};
    link.reported_at = link.last_received;
    link.report_pending = false;
    if (link.held_frames) release_held_frames(link);
    return;
  }
  if (!report_provider_ || link.unsent_bytes() > 2 * config_.limits.peer_backlog_bytes_max) return;
  const StatusReport local_report = report_provider_();
  const std::string_view text = local_report.lines().substr(0, wire::Report::kTextBytesMax);
  wire::encode(sender_, wire::Report{.text = as_bytes(text)}, link.stream.output.back());
}

void Links::request_report(NodeId peer) {
  Link* link = find_link(peer);
  if (link == nullptr || link->report_pending) return;
  link->report_pending = true;
  wire::encode(sender_, wire::Report{.asks = true}, link->stream.output.back());
}

void Links::request_reports() {
  for (const Peer& peer : peers_) request_report(peer.id);
}

// ---- Frames out ------------------------------------------------------------------------------

void Links::send(const node::Send& send) {
  Link* link = find_link(send.to);
  if (link == nullptr) return;  // A datagram is lost. For the stream, the core gets PeerDown.
  const u64 unsent_bytes = link->unsent_bytes() + send.frame.size();
  const u64 backlog_max = config_.limits.peer_backlog_bytes_max;
  if (send.channel == node::Channel::datagram) {
    if (unsent_bytes > backlog_max) return;  // Raft retransmits lost messages.
  } else {
    if (send.epoch != link->epoch) return;
    // Datagrams never use more than `backlog_max`, so the excess is stream frames that the peer is
    // not reading.
    if (unsent_bytes > 2 * backlog_max) {
      return end(*link, "the peer is not reading, and its send queue is full");
    }
  }
  if (is_urgent(send)) {
    link->send_urgent(send.frame);
  } else {
    link->send_in_order(send.frame);
  }
}

// Logs only the first skipped frame of a link: a newer version may send many.
void Links::on_frame_rejected(NodeId peer, wire::FrameFault fault) {
  if (wire::must_close_stream(fault)) {
    return reject_peer(peer,
                       "the peer sent an invalid frame (" + std::string{name_of(fault)} + ")");
  }
  frames_skipped_ += 1;
  Link* link = find_link(peer);
  if (link == nullptr || link->skipped_unknown_frame) return;
  link->skipped_unknown_frame = true;
  log(LogLevel::info, "peer {} has a newer version: frames of unknown kinds are skipped",
      peer.value);
}

void Links::reject_peer(NodeId peer, std::string_view why) {
  if (Link* link = find_link(peer)) end(*link, why);
}

}  // namespace snowflk::real
