#include "real/peers/links.hpp"

#include <algorithm>
#include <utility>

#include "real/os/log.hpp"

namespace snowflk::real {
namespace {

constexpr u64 kReservedMemberLinks = 8;  // member links; any more count as non-members

}  // namespace

Links::Links(const Config& config, const Secrets& secrets, Poller& poller,
             NodeInputSink& input_sink, ListeningPort port, Resolver resolver)
    : config_(config),
      secrets_(secrets),
      poller_(poller),
      input_sink_(input_sink),
      self_(config.options.self),
      sender_{.cluster = config.options.cluster, .self = config.options.self},
      port_(std::move(port)),
      resolver_(std::move(resolver)) {
  update(config.peers, true, Instant{0});
  port_.set_open(false);
}

Result<std::unique_ptr<Links>> Links::start(const Config& config, const Secrets& secrets,
                                            Poller& poller, NodeInputSink& input_sink) {
  auto port = ListeningPort::start(config.listen_peers, Source::peer_listener, poller);
  if (!port) return std::unexpected{port.error()};
  auto resolver = Resolver::start(poller);
  if (!resolver) return std::unexpected{resolver.error()};
  return std::unique_ptr<Links>{
      new Links{config, secrets, poller, input_sink, std::move(*port), std::move(*resolver)}};
}

void Links::cut_off(bool isolated) {
  is_isolated_ = isolated;
  if (!isolated) return;
  for (auto& [number, link] : links_) end(link, "this node is cut off");
}

void Links::on_secrets_reloaded() {
  for (auto& [number, link] : links_) {
    if (link.stream.has_untrusted_ca()) end(link, kUntrustedCaText);
  }
}

void Links::end(Link& link, std::string_view why) {
  if (link.close_reason.empty()) link.close_reason = why;
}

std::string Links::fault_text(wire::FrameFault fault) {
  return "the peer sent a malformed frame (" + std::string{name_of(fault)} + ")";
}

Link* Links::adopt(Fd fd, bool connecting, Instant now) {
  if (links_.size() >= kReservedMemberLinks + config_.limits.non_member_connections_max) {
    return nullptr;
  }
  const u64 number = ++last_link_number_;
  limit_unsent_bytes(fd.get());
  auto stream =
      Stream::adopt(std::move(fd), poller_, {.source = Source::peer, .number = number}, connecting);
  if (!stream) {
    rate_limited_log_.log(LogLevel::warn, now, "adopt",
                          "dropped a peer connection: " + stream.error().text);
    return nullptr;
  }
  return &links_.try_emplace(number, number, std::move(*stream), now).first->second;
}

// ---- Time ------------------------------------------------------------------------------------

void Links::check_liveness(Link& link, Instant now) {
  const Duration idle_time = now - link.last_received;
  if (idle_time >= config_.limits.peer_timeout) {
    return end(link, "the peer has sent nothing for too long (peer_timeout)");
  }
  const Duration ping_after = config_.limits.peer_timeout / 4;
  if (link.state != LinkState::up || idle_time < ping_after || now - link.last_ping < ping_after) {
    return;
  }
  link.last_ping = now;
  wire::encode(sender_, wire::Ping{.token = link.number, .answer = false},
               link.stream.output.back());
}

void Links::on_timer(Instant now) {
  for (auto& [number, link] : links_) check_liveness(link, now);
  port_.on_timer(now);
  if (!is_open_) return;
  for (auto& peer : peers_) {
    if (should_resolve_address(peer) && peer.next_dial_at <= now) resolve_address(peer, now);
  }
}

Instant Links::deadline() const {
  Instant first = port_.deadline();
  for (const auto& [number, link] : links_) {
    const Instant ping_at =
        std::max(link.last_received, link.last_ping) + config_.limits.peer_timeout / 4;
    const Instant timeout_at = link.last_received + config_.limits.peer_timeout;
    first = std::min({first, timeout_at, link.state == LinkState::up ? ping_at : timeout_at});
  }
  if (!is_open_) return first;
  for (const auto& peer : peers_) {
    if (should_resolve_address(peer)) first = std::min(first, peer.next_dial_at);
  }
  return first;
}

// ---- End of an event loop iteration ----------------------------------------------------------

bool Links::process_pending(Instant now) {
  links_to_close_.clear();
  for (auto& [number, link] : links_) {
    const bool is_connected = link.state != LinkState::connecting;
    // Flush even a closing link, so that the peer can log what went wrong.
    if (is_connected && link.flush() == Stream::StreamState::closed) {
      end(link, link.stream.close_error());
    }
    if (!link.close_reason.empty()) links_to_close_.push_back(number);
  }
  bool has_delivered_node_input = false;
  for (const u64 number : links_to_close_) {
    has_delivered_node_input = close(number, now) || has_delivered_node_input;
  }
  if (!links_to_close_.empty()) drop_unlisted_peers();
  return has_delivered_node_input;
}

/// Closes a link and schedules a reconnect. Returns true if it passed PeerDown to the core.
bool Links::close(u64 number, Instant now) {
  const auto found = links_.find(number);
  const Link& link = found->second;
  const std::string from = remote_address_text(link.stream.fd());
  const std::string why = link.close_reason;
  const NodeId id = link.peer;
  const u64 epoch = link.epoch;
  const bool was_up = link.state == LinkState::up;
  const bool has_failed_tls = !was_up && link.outgoing && !link.stream.is_plaintext();
  links_.erase(found);
  Peer* peer = find_peer(id);
  if (peer == nullptr) {
    rate_limited_log_.log(
        LogLevel::warn, now, why,
        fmt::format("closed a connection from {} to the peer port: {}", from, why));
    return false;
  }
  if (peer->link == number || peer->outgoing == number) {
    (peer->link == number ? peer->link : peer->outgoing) = 0;
    schedule_redial(*peer, now);
  }
  if (has_failed_tls) peer->use_plaintext_next = config_.tls_peers == TlsMode::optional;
  // Reset the count, so that a lost link and each new kind of TLS failure is logged once.
  if (was_up || (has_failed_tls && std::exchange(peer->last_tls_error, why) != why)) {
    peer->failures_since_up = 0;
  }
  if (peer->link == 0) log_failure(*peer, why, now);
  if (epoch == 0) return false;
  input_sink_.step(node::PeerDown{.peer = id, .epoch = epoch});
  return true;
}

}  // namespace snowflk::real
