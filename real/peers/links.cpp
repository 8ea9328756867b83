#include "real/peers/links.hpp"

#include <algorithm>

#include "core/trace/codec.hpp"
#include "core/typed/description.hpp"
#include "real/os/log.hpp"

namespace snowflk::real {
namespace {

constexpr Duration kBackoffMin = milliseconds(20);
constexpr Duration kBackoffMax = seconds(1);
constexpr std::size_t kInputMax = 2 * std::size_t{wire::kFrameBytesMax};

std::string fault_text(wire::FrameFault fault) {
  return "it sent bytes that are no frame (" + std::string{name_of(fault)} + ")";
}

/// Whether a frame is short, and an election or a reply may wait for it. A heartbeat is not urgent:
/// if it overtook entries, the follower would refuse it, and the leader would send them all again.
bool is_urgent(const node::Send& send) {
  if (send.channel != node::Channel::datagram) return false;
  const auto kind = wire::frame_kind(send.frame);
  return kind && kind != wire::kKindOf<raft::AppendEntries> &&
         kind != wire::kKindOf<wire::Forward> && kind != wire::kKindOf<wire::ForwardReply>;
}

}  // namespace

Links::Links(const Config& config, Poller& poller, StepTarget& target, ListeningPort port,
             Resolver resolver)
    : config_(config),
      poller_(poller),
      target_(target),
      self_(config.options.self),
      sender_{.cluster = config.options.cluster, .self = config.options.self},
      port_(std::move(port)),
      resolver_(std::move(resolver)) {
  for (const auto& member : config.peers) {
    if (member.id != self_) peers_.push_back({.id = member.id, .address = member.address});
  }
  port_.set_open(false);
}

Result<std::unique_ptr<Links>> Links::start(const Config& config, Poller& poller,
                                            StepTarget& target) {
  auto port = ListeningPort::start(config.listen_peers, Source::peer_listener, poller);
  if (!port) return std::unexpected{port.error()};
  auto resolver = Resolver::start(poller);
  if (!resolver) return std::unexpected{resolver.error()};
  return std::unique_ptr<Links>{
      new Links{config, poller, target, std::move(*port), std::move(*resolver)}};
}

void Links::open() {
  open_ = true;
  port_.set_open(true);
}

const Link* Links::link_to(NodeId id) const {
  const auto peer = std::ranges::find(peers_, id, &Peer::id);
  if (peer == peers_.end()) return nullptr;
  const auto link = links_.find(peer->link);
  if (link == links_.end() || link->second.state != LinkState::up) return nullptr;
  return &link->second;
}

Links::Peer* Links::find_peer(NodeId id) {
  const auto peer = std::ranges::find(peers_, id, &Peer::id);
  return peer == peers_.end() ? nullptr : &*peer;
}

void Links::cut_off(bool cut) {
  cut_off_ = cut;
  if (!cut) return;
  for (auto& [number, link] : links_) end(link, "this node is cut off");
}

void Links::end(Link& link, std::string_view why) {
  if (link.ending.empty()) link.ending = why;
}

Link* Links::adopt(Fd fd, bool connecting, Instant now) {
  const u64 number = ++last_number_;
  keep_unsent_few(fd.get());
  auto stream =
      Stream::adopt(std::move(fd), poller_, {.source = Source::peer, .number = number}, connecting);
  if (!stream) {
    log(LogLevel::warn, "the connection of a peer was dropped: {}", stream.error().text);
    return nullptr;
  }
  return &links_.try_emplace(number, number, std::move(*stream), now).first->second;
}

// ---- Dialling and accepting ------------------------------------------------------------------

void Links::dial_later(Peer& peer, Instant now) {
  peer.backoff = std::clamp(peer.backoff * 2, kBackoffMin, kBackoffMax);
  peer.dial_at = now + peer.backoff;
}

/// Whether to look up the address of `peer`: to dial it, or to learn whether it is on another
/// machine.
bool Links::needs_address(const Peer& peer) const {
  return peer.link == 0 && (dials(peer) || port_.is_narrow());
}

/// Names are looked up for each dial, because their addresses may change or come later.
void Links::look_up(Peer& peer, Instant now) {
  dial_later(peer, now);
  if (peer.asked) return;
  peer.asked = true;
  resolver_.ask(peer.id, peer.address);
}

void Links::on_names(Instant now) {
  for (const FoundHost& host : resolver_.collect()) {
    Peer& peer = *find_peer(host.member);
    peer.asked = false;
    if (!host.endpoints) {
      log_failure(peer, host.endpoints.error().text);
      continue;
    }
    const Endpoint& endpoint = (*host.endpoints)[peer.tries % host.endpoints->size()];
    if (port_.is_narrow() && !endpoint.is_loopback()) widen(peer, endpoint);
    if (dials(peer) && peer.link == 0) dial(peer, endpoint, now);
  }
}

void Links::widen(const Peer& peer, const Endpoint& endpoint) {
  const std::string before = port_.text();
  const auto widened = port_.widen();
  if (!widened) {
    return log(LogLevel::error, "the own name {} leads only to this machine ({}), and {}",
               config_.listen_peers.host, before, widened.error().text);
  }
  widened_ = true;
  log(LogLevel::warn,
      "the own name {} leads only to this machine ({}), but peer {} is at {}: listens at all "
      "addresses instead ({}). See /etc/hosts, or set listen_peers",
      config_.listen_peers.host, before, peer.id.value, endpoint.numbers(), port_.text());
}

void Links::dial(Peer& peer, const Endpoint& endpoint, Instant now) {
  if (cut_off_) return dial_later(peer, now);
  peer.tries += 1;
  auto fd = endpoint.dial();
  if (!fd) return log_failure(peer, fd.error().text);  // on_time() tries again.
  Link* link = adopt(std::move(*fd), true, now);
  if (link == nullptr) return;
  link->state = LinkState::connecting;
  link->dialled = true;
  link->peer = peer.id;
  peer.link = link->number;
}

/// Logs one line for a peer that is away, not one for each try to connect.
void Links::log_failure(Peer& peer, std::string_view why) {
  peer.failures += 1;
  if (peer.failures == 1) log(LogLevel::warn, "peer {} is down: {}", peer.id.value, why);
}

void Links::on_listener(Instant now) {
  while (auto fd = port_.accept(now)) {
    if (cut_off_) continue;  // This closes it.
    const auto strangers =
        std::ranges::count_if(links_, [](const auto& entry) { return entry.second.peer.nobody(); });
    if (static_cast<u64>(strangers) >= config_.limits.strangers_max) continue;  // This closes it.
    adopt(std::move(*fd), false, now);
  }
}

void Links::on_connected(Link& link) {
  if (const int error = link.stream.connect_error(); error != 0) {
    end(link, std::generic_category().message(error));
    return;
  }
  link.state = LinkState::greeting;
  say_hello(link, link.peer);
}

void Links::say_hello(Link& link, NodeId to) {
  const wire::Hello hello{.to = to, .members = wire::members_hash(config_.options.voters)};
  wire::encode(sender_, hello, link.stream.output.back());
  if (replicates_.empty()) return;
  wire::encode(sender_, wire::Replicates{.type = as_bytes(replicates_)}, link.stream.output.back());
}

// ---- Frames in -------------------------------------------------------------------------------

void Links::on_ready(const Ready& ready, Instant now) {
  const auto found = links_.find(ready.token.number);
  if (found == links_.end() || !found->second.ending.empty()) return;
  Link& link = found->second;
  if (link.state == LinkState::connecting) {
    if (ready.writable) on_connected(link);
    return;
  }
  if (!ready.readable) return;  // There is room to write: settle() sends.
  const auto health = link.stream.receive(kInputMax);
  read_frames(link, now);
  if (health == Stream::Health::closed) end(link, link.stream.why_closed());
}

void Links::read_frames(Link& link, Instant now) {
  while (link.ending.empty()) {
    const Bytes unread = link.stream.input.unread();
    const auto length = wire::frame_length(sender_.cluster, unread);
    if (!length) return end(link, fault_text(length.error()));
    if (!*length || unread.size() < **length) return;
    on_frame(link, unread.first(**length), now);
    link.stream.input.consume(**length);
  }
}

void Links::on_frame(Link& link, Bytes frame, Instant now) {
  link.heard = now;
  Bytes rest = frame;
  const auto header = trace::decode<wire::FrameHeader>(rest);
  SNOWFLK_ASSERT(header.has_value());  // frame_length() has seen a whole one.
  const auto kind = wire::frame_kind(frame);
  if (kind == wire::kKindOf<wire::Hello>) return on_hello(link, frame);
  if (link.state == LinkState::naming || kind == wire::kKindOf<wire::Replicates>) {
    return on_type(link, frame);
  }
  if (link.state != LinkState::up) return end(link, "it sent a frame before its hello");
  if (header->from != link.peer) return end(link, "it sent a frame with the id of another node");
  if (kind == wire::kKindOf<wire::Ping>) return on_ping(link, frame);
  target_.step(node::FrameReceived{.from = link.peer, .frame = frame});
}

void Links::on_hello(Link& link, Bytes bytes) {
  const auto frame = wire::decode(sender_.cluster, bytes);
  if (!frame) return end(link, fault_text(frame.error()));
  if (link.state == LinkState::up || link.state == LinkState::naming) {
    return end(link, "it sent a second hello");
  }
  Peer* peer = find_peer(frame->from);
  if (peer == nullptr) return end(link, "it is not a member of the cluster");
  const auto& hello = std::get<wire::Hello>(frame->body);
  if (hello.to != self_) return end(link, "its hello is for another node");
  if (hello.members != wire::members_hash(config_.options.voters)) {
    return end(link, "its configuration has other members");
  }
  if (link.dialled != dials(*peer)) {
    return end(link, "only the node with the higher id may open the connection");
  }
  if (link.dialled && link.peer != peer->id) {
    return end(link, "another node answers at its address");
  }
  if (!link.dialled) say_hello(link, peer->id);
  if (replicates_.empty()) return come_up(link, *peer);
  link.state = LinkState::naming;
  link.peer = peer->id;
}

/// The first frame behind the hello, if this program or the peer's replicates a user's type.
void Links::on_type(Link& link, Bytes bytes) {
  const auto frame = wire::decode(sender_.cluster, bytes);
  const auto* said = frame ? std::get_if<wire::Replicates>(&frame->body) : nullptr;
  const std::string theirs{said != nullptr ? as_text(said->type) : std::string_view{}};
  if (const auto why = typed::difference(replicates_, theirs, typed::Growth::refused)) {
    return end(link, *why);
  }
  if (link.state != LinkState::naming) return end(link, "it said twice what it replicates");
  come_up(link, *find_peer(link.peer));
}

void Links::come_up(Link& link, Peer& peer) {
  if (const auto older = links_.find(peer.link);
      older != links_.end() && older->second.number != link.number) {
    // The peer has started again and no longer has the older connection, even if our kernel still
    // does. The core gets PeerDown for the older one before PeerUp for this one.
    end(older->second, "the peer has opened a new connection");
    if (older->second.epoch != 0) {
      target_.step(node::PeerDown{.peer = peer.id, .epoch = older->second.epoch});
      older->second.epoch = 0;
    }
  }
  link.state = LinkState::up;
  link.peer = peer.id;
  link.epoch = ++peer.epochs;
  peer.link = link.number;
  peer.backoff = Duration{0};
  peer.failures = 0;
  log(LogLevel::info, "peer {} is up ({})", peer.id.value, remote_name(link.stream.fd()));
  target_.step(node::PeerUp{.peer = peer.id, .epoch = link.epoch});
}

void Links::on_ping(Link& link, Bytes bytes) {
  const auto frame = wire::decode(sender_.cluster, bytes);
  if (!frame) return end(link, fault_text(frame.error()));
  const auto& ping = std::get<wire::Ping>(frame->body);
  if (ping.answer) return;  // It has already counted as a sign of life.
  wire::encode(sender_, wire::Ping{.token = ping.token, .answer = true}, link.stream.output.back());
}

// ---- Frames out ------------------------------------------------------------------------------

void Links::send(const node::Send& send) {
  Link* link = link_to(send.to);
  if (link == nullptr) return;  // A datagram is lost. For the stream, the core gets PeerDown.
  const u64 waiting = link->waiting() + send.frame.size();
  const u64 room = config_.limits.peer_backlog_bytes_max;
  if (send.channel == node::Channel::datagram) {
    if (waiting > room) return;  // Raft sends again what is lost.
  } else {
    if (send.epoch != link->epoch) return;
    // Datagrams never fill more than `room`, so the rest are frames of the stream: it is stuck.
    if (waiting > 2 * room) return end(*link, "it does not read what we send");
  }
  if (is_urgent(send)) {
    link->send_ahead(send.frame);
  } else {
    link->send_in_order(send.frame);
  }
}

// Logs only the first skipped frame of a link: a newer version may send many.
void Links::refuse_frame(NodeId peer, wire::FrameFault fault) {
  if (wire::ends_stream(fault)) {
    return refuse(peer, "it sent a wrong frame (" + std::string{name_of(fault)} + ")");
  }
  frames_passed_over_ += 1;
  Link* link = link_to(peer);
  if (link == nullptr || link->passed_over) return;
  link->passed_over = true;
  log(LogLevel::info, "peer {} has a newer version: frames of unknown kinds are skipped",
      peer.value);
}

void Links::refuse(NodeId peer, std::string_view why) {
  if (Link* link = link_to(peer)) end(*link, why);
}

// ---- Time ------------------------------------------------------------------------------------

void Links::watch_silence(Link& link, Instant now) {
  const Duration silence = now - link.heard;
  if (silence >= config_.limits.peer_timeout) {
    return end(link, "it has sent nothing for too long (peer_timeout)");
  }
  const Duration asks_after = config_.limits.peer_timeout / 4;
  if (link.state != LinkState::up || silence < asks_after || now - link.pinged < asks_after) return;
  link.pinged = now;
  wire::encode(sender_, wire::Ping{.token = link.number, .answer = false},
               link.stream.output.back());
}

void Links::on_time(Instant now) {
  for (auto& [number, link] : links_) watch_silence(link, now);
  port_.on_time(now);
  if (!open_) return;
  for (auto& peer : peers_) {
    if (needs_address(peer) && peer.dial_at <= now) look_up(peer, now);
  }
}

Instant Links::deadline() const {
  Instant first = port_.deadline();
  for (const auto& [number, link] : links_) {
    const Instant asks = std::max(link.heard, link.pinged) + config_.limits.peer_timeout / 4;
    const Instant ends = link.heard + config_.limits.peer_timeout;
    first = std::min({first, ends, link.state == LinkState::up ? asks : ends});
  }
  if (!open_) return first;
  for (const auto& peer : peers_) {
    if (needs_address(peer)) first = std::min(first, peer.dial_at);
  }
  return first;
}

// ---- The end of a turn -----------------------------------------------------------------------

bool Links::settle(Instant now) {
  ending_.clear();
  for (auto& [number, link] : links_) {
    if (link.state == LinkState::connecting) {
      if (!link.ending.empty()) ending_.push_back(number);
      continue;
    }
    // Frames from before the end are still sent: the other end may log why.
    if (link.flush() == Stream::Health::closed) end(link, link.stream.why_closed());
    if (!link.ending.empty()) ending_.push_back(number);
  }
  bool stepped = false;
  for (const u64 number : ending_) stepped = close(number, now) || stepped;
  return stepped;
}

/// True if it has stepped the core.
bool Links::close(u64 number, Instant now) {
  const auto found = links_.find(number);
  const Link& link = found->second;
  const std::string from = remote_name(link.stream.fd());
  const std::string why = link.ending;
  const NodeId id = link.peer;
  const u64 epoch = link.epoch;
  const bool was_up = link.state == LinkState::up;
  links_.erase(found);
  Peer* peer = find_peer(id);
  if (peer == nullptr) {
    log(LogLevel::warn, "a connection to the peer port, from {}, is closed: {}", from, why);
    return false;
  }
  if (peer->link == number) {
    peer->link = 0;
    dial_later(*peer, now);
  }
  if (was_up) peer->failures = 0;
  log_failure(*peer, why);
  if (epoch == 0) return false;
  target_.step(node::PeerDown{.peer = id, .epoch = epoch});
  return true;
}

}  // namespace snowflk::real
