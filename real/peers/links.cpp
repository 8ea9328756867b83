#include "real/peers/links.hpp"

#include <algorithm>

#include "core/trace/codec.hpp"
#include "core/typed/description.hpp"
#include "real/os/log.hpp"

namespace snowflk::real {
namespace {

constexpr Duration kBackoffMin = milliseconds(20);
constexpr Duration kBackoffMax = seconds(1);
constexpr Duration kSecondDial = milliseconds(250);  // for which the lower id lets the higher dial
constexpr u64 kOwnLinks = 8;  // Further ones share the descriptors of strangers.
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
  follow(config.peers, Dialling::lower_ids, Instant{0});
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
  return link == links_.end() ? nullptr : &link->second;
}

Links::Peer* Links::find_peer(NodeId id) {
  const auto peer = std::ranges::find(peers_, id, &Peer::id);
  return peer == peers_.end() ? nullptr : &*peer;
}

Links::Peer& Links::find_or_add(NodeId id) {
  const auto at = std::ranges::lower_bound(peers_, id, {}, &Peer::id);
  if (at != peers_.end() && at->id == id) return *at;
  return *peers_.insert(at, {.id = id, .epochs = forgotten_epochs_});
}

void Links::follow(std::span<const Member> listed, Dialling dialling, Instant now) {
  const bool dialled_all = std::exchange(dialling_, dialling) == Dialling::all;
  for (Peer& peer : peers_) peer.listed = false;
  for (const Member& member : listed) {
    if (member.id == self_) continue;
    Peer& peer = find_or_add(member.id);
    peer.listed = true;
    if (peer.address == member.address && (dialled_all || peer.id < self_)) continue;
    peer.address = member.address;
    peer.backoff = Duration{0};
    peer.dial_at = peer.id > self_ && dials(peer) ? now + kSecondDial : now;
  }
  forget_unlisted();
}

void Links::forget_unlisted() {
  std::erase_if(peers_, [&](const Peer& peer) {
    if (peer.listed || peer.asked || peer.link != 0 || peer.dialled != 0) return false;
    forgotten_epochs_ = std::max(forgotten_epochs_, peer.epochs);
    return true;
  });
}

u64 Links::count_unlisted() const {
  return static_cast<u64>(
      std::ranges::count_if(peers_, [](const Peer& it) { return !it.listed && it.link != 0; }));
}

std::vector<NodeId> Links::connected() const {
  std::vector<NodeId> ids;
  for (const Peer& peer : peers_) {
    if (peer.link != 0) ids.push_back(peer.id);
  }
  return ids;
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
  if (links_.size() >= kOwnLinks + config_.limits.strangers_max) return nullptr;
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

void Links::dial_later(Peer& peer, Instant now) const {
  const Duration least = peer.id > self_ && dials(peer) ? kSecondDial : kBackoffMin;
  peer.backoff = std::clamp(peer.backoff * 2, least, kBackoffMax);
  if (config_.options.voters == std::vector{peer.id}) peer.backoff = kFounderDial;
  peer.dial_at = now + peer.backoff;
}

/// Whether to look up the address of `peer`: to dial it, or to learn whether it is on another
/// machine.
bool Links::needs_address(const Peer& peer) const {
  if (!peer.listed || !peer.address.given() || peer.link != 0 || peer.dialled != 0) return false;
  return dials(peer) || port_.is_narrow();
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
    if (dials(peer) && needs_address(peer)) dial(peer, endpoint, now);
  }
  forget_unlisted();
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
  peer.dialled = link->number;
}

/// Logs one line for a peer that is away, not one for each try to connect.
void Links::log_failure(Peer& peer, std::string_view why) {
  peer.failures += 1;
  if (peer.failures > 1) return;
  log(peer.listed ? LogLevel::warn : LogLevel::info, "peer {} is down: {}", peer.id.value, why);
}

void Links::on_listener(Instant now) {
  while (auto fd = port_.accept(now)) {
    if (cut_off_) continue;  // This closes it.
    const auto greeting = std::ranges::count_if(links_, [](const auto& entry) {
      return !entry.second.dialled && entry.second.state != LinkState::up;
    });
    if (static_cast<u64>(greeting) + count_unlisted() >= config_.limits.strangers_max) continue;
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
  if (kind == wire::kKindOf<wire::Report>) return on_report(link, frame);
  target_.step(node::FrameReceived{.from = link.peer, .frame = frame});
}

void Links::on_hello(Link& link, Bytes bytes) {
  const auto frame = wire::decode(sender_.cluster, bytes);
  if (!frame) return end(link, fault_text(frame.error()));
  if (link.state == LinkState::up || link.state == LinkState::naming) {
    return end(link, "it sent a second hello");
  }
  const NodeId from = frame->from;
  if (from.nobody() || from == self_) return end(link, "it has no number, or that of this node");
  const auto& hello = std::get<wire::Hello>(frame->body);
  if (hello.to != self_) return end(link, "its hello is for another node");
  if (hello.members != wire::members_hash(config_.options.voters)) {
    return end(link, "its configuration has other members");
  }
  if (link.dialled && link.peer != from) return end(link, "another node answers at its address");
  link.peer = from;
  link.minor = frame->minor;
  if (const auto why = why_unwanted(link, from); !why.empty()) return end(link, why);
  if (!link.dialled) say_hello(link, from);
  if (replicates_.empty()) return come_up(link);
  link.state = LinkState::naming;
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
  if (const auto why = why_unwanted(link, link.peer); !why.empty()) return end(link, why);
  come_up(link);
}

/// Empty: `link` may become the link to `from`.
std::string_view Links::why_unwanted(const Link& link, NodeId from) const {
  const auto is_of_higher = [&](const Link& it) { return it.dialled == (from < self_); };
  if (const Link* older = link_to(from)) {
    if (!older->ending.empty() || !is_of_higher(*older) || is_of_higher(link)) return {};
    return "the node with the higher id has opened a connection too";
  }
  const auto peer = std::ranges::find(peers_, from, &Peer::id);
  if (peer != peers_.end() && peer->listed) return {};
  if (count_unlisted() < config_.limits.strangers_max / 2) return {};
  return "too many nodes that are no members are connected";
}

void Links::come_up(Link& link) {
  Peer& peer = find_or_add(link.peer);
  if (peer.dialled == link.number) peer.dialled = 0;
  if (const auto older = links_.find(peer.link); older != links_.end()) {
    // The peer has started again and no longer has the older connection, even if our kernel still
    // does. The core gets PeerDown for the older one before PeerUp for this one.
    end(older->second, "the peer has opened a new connection");
    if (older->second.epoch != 0) {
      target_.step(node::PeerDown{.peer = peer.id, .epoch = older->second.epoch});
      older->second.epoch = 0;
    }
  }
  link.state = LinkState::up;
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

void Links::on_report(Link& link, Bytes bytes) {
  const auto frame = wire::decode(sender_.cluster, bytes);
  if (!frame) return end(link, fault_text(frame.error()));
  const auto& said = std::get<wire::Report>(frame->body);
  if (!said.asks) {
    link.report = Report{as_text(said.text)};
    link.reported = link.heard;
    link.owes_report = false;
    return;
  }
  if (!describe_ || link.waiting() > 2 * config_.limits.peer_backlog_bytes_max) return;
  const Report own = describe_();
  const std::string_view text = own.lines().substr(0, wire::Report::kTextBytesMax);
  wire::encode(sender_, wire::Report{.text = as_bytes(text)}, link.stream.output.back());
}

void Links::ask_for_reports() {
  for (const Peer& peer : peers_) {
    Link* link = find_link(peer.id);
    if (link == nullptr || link->owes_report || link->minor < wire::Report::kSince) continue;
    link->owes_report = true;
    wire::encode(sender_, wire::Report{.asks = true}, link->stream.output.back());
  }
}

// ---- Frames out ------------------------------------------------------------------------------

void Links::send(const node::Send& send) {
  Link* link = find_link(send.to);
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
  Link* link = find_link(peer);
  if (link == nullptr || link->passed_over) return;
  link->passed_over = true;
  log(LogLevel::info, "peer {} has a newer version: frames of unknown kinds are skipped",
      peer.value);
}

void Links::refuse(NodeId peer, std::string_view why) {
  if (Link* link = find_link(peer)) end(*link, why);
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
  if (!ending_.empty()) forget_unlisted();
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
  if (peer->link == number || peer->dialled == number) {
    (peer->link == number ? peer->link : peer->dialled) = 0;
    dial_later(*peer, now);
  }
  if (was_up) peer->failures = 0;
  if (peer->link == 0) log_failure(*peer, why);
  if (epoch == 0) return false;
  target_.step(node::PeerDown{.peer = id, .epoch = epoch});
  return true;
}

}  // namespace snowflk::real
