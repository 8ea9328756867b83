// The peer handshake: TLS, hello, replicated type check, and resolving duplicate connections.
#include <algorithm>
#include <system_error>

#include "core/typed/description.hpp"
#include "real/os/log.hpp"
#include "real/peers/links.hpp"

namespace snowflk::real {

void Links::on_listener_ready(Instant now) {
  // Accept one per loop iteration, so that a member can finish its handshake before a connection
  // flood evicts it.
  auto fd = port_.accept(now);
  if (!fd || is_isolated_ || !evict_pending_handshake(now)) return;  // Dropping `fd` closes it.
  Link* const link = adopt(std::move(*fd), false, now);
  if (link != nullptr && config_.tls_peers != TlsMode::off) {
    link->stream.accept_tls(*secrets_.tls, true);
  }
}

/// At the limit, evicts the oldest incomplete handshake, so that idle connections cannot lock
/// members out.
bool Links::evict_pending_handshake(Instant now) {
  const auto is_in_handshake = [](const auto& entry) {
    return !entry.second.outgoing && entry.second.state != LinkState::up;
  };
  const auto awaiting_hello = static_cast<u64>(std::ranges::count_if(links_, is_in_handshake));
  if (awaiting_hello + count_unlisted_peers() < config_.limits.non_member_connections_max) {
    return true;
  }
  if (awaiting_hello == 0) return false;
  links_.erase(std::ranges::find_if(links_, is_in_handshake));
  rate_limited_log_.log(
      LogLevel::warn, now, "crowded",
      "too many connections to the peer port: closing one with an incomplete handshake");
  return true;
}

/// Enforces the tls_peers setting. Called before reading frames during the handshake.
void Links::check_tls(Link& link) {
  const TlsSession* const tls = link.stream.tls();
  const Bytes unread = link.stream.input.unread();
  if (tls != nullptr && !tls->failure().empty()) return reject_tls_handshake(link, tls->failure());
  if (!link.stream.is_plaintext() || unread.empty()) return;
  if (requires_tls(config_.tls_peers)) {
    return reject_tls_handshake(link, "the peer does not use TLS");
  }
  if (unread.front() == kTlsFirstByte) {
    end(link, "the peer uses TLS, but tls_peers is off at this node");
  }
}

void Links::check_certificate(Link& link, NodeId from) {
  if (link.stream.is_plaintext()) return;
  if (link.stream.has_untrusted_ca()) return reject_tls_handshake(link, kUntrustedCaText);
  const PeerName hello_identity{sender_.cluster, from};
  const auto certificate_identity = link.stream.tls()->peer();
  if (certificate_identity == hello_identity) return;
  reject_tls_handshake(link, fmt::format("the peer claims to be {}, but its certificate names {}",
                                         text_of(hello_identity), text_of(certificate_identity)));
}

void Links::reject_tls_handshake(Link& link, std::string_view why) {
  handshakes_refused_ += 1;
  end(link, why);
}

void Links::on_connected(Link& link) {
  const int error = connect_error(link.stream.fd());
  if (error != 0) return end(link, std::generic_category().message(error));
  link.state = LinkState::awaiting_hello;
  const bool use_plaintext_next = std::exchange(find_peer(link.peer)->use_plaintext_next, false);
  if (config_.tls_peers != TlsMode::off && !use_plaintext_next) {
    link.stream.start_tls(*secrets_.tls);
  }
  send_hello(link, link.peer);
}

void Links::send_hello(Link& link, NodeId to) {
  const wire::Hello hello{.to = to, .members = wire::members_hash(config_.options.voters)};
  wire::encode(sender_, hello, link.stream.output.back());
  const AnyType* const type = config_.service().type();
  if (type == nullptr) return;
  const std::string local_type = typed::describe(*type, type_version_);
  wire::encode(sender_, wire::ReplicatedTypeInfo{.type = as_bytes(local_type)},
               link.stream.output.back());
}

void Links::on_hello(Link& link, Bytes bytes) {
  const auto frame = wire::decode(sender_.cluster, bytes);
  if (!frame) return end(link, fault_text(frame.error()));
  if (link.state == LinkState::up || link.state == LinkState::awaiting_type) {
    return end(link, "the peer sent a second hello");
  }
  const NodeId from = frame->from;
  check_certificate(link, from);
  if (!link.close_reason.empty()) return;
  if (from.nobody() || from == self_) {
    return end(link, "the peer has no node id, or the same id as this node");
  }
  const auto& hello = std::get<wire::Hello>(frame->body);
  if (hello.to != self_) return end(link, "the peer's hello is for another node");
  if (hello.members != wire::members_hash(config_.options.voters)) {
    return end(link, "the peer is configured with different initial members");
  }
  if (link.outgoing && link.peer != from) {
    return end(link, "another node answers at the peer's address");
  }
  link.peer = from;
  link.minor = frame->minor;
  if (const auto why = rejection_reason(link, from); !why.empty()) return end(link, why);
  if (!link.outgoing) send_hello(link, from);
  if (config_.service().type() == nullptr) return establish_link(link);
  link.state = LinkState::awaiting_type;
}

/// Handles the frame after the hello, if either side replicates a user-defined type.
void Links::on_type_announcement(Link& link, Bytes bytes) {
  const auto frame = wire::decode(sender_.cluster, bytes);
  const auto* message = frame ? std::get_if<wire::ReplicatedTypeInfo>(&frame->body) : nullptr;
  const std::string peer_type{message != nullptr ? as_text(message->type) : std::string_view{}};
  // Allow other versions of the same type. A node halts if the log needs a version that it lacks.
  const AnyType* const local_type = config_.service().type();
  const auto mismatch =
      typed::type_mismatch(local_type, peer_type, typed::SchemaExtensionPolicy::refused);
  if (mismatch && !typed::is_unsupported_version(local_type, peer_type)) {
    return end(link, *mismatch);
  }
  if (link.state != LinkState::awaiting_type) {
    return end(link, "the peer announced its replicated type twice");
  }
  if (const auto why = rejection_reason(link, link.peer); !why.empty()) return end(link, why);
  establish_link(link);
}

/// Returns why `link` must not become the link to `from`, or empty if it may.
std::string_view Links::rejection_reason(const Link& link, NodeId from) const {
  const auto dialled_by_higher_id = [&](const Link& candidate) {
    return candidate.outgoing == (from < self_);
  };
  if (const Link* existing = link_to(from)) {
    if (!existing->close_reason.empty() || !dialled_by_higher_id(*existing) ||
        dialled_by_higher_id(link)) {
      return {};
    }
    return "duplicate connection; keeping the one opened by the node with the higher id";
  }
  const auto peer = std::ranges::find(peers_, from, &Peer::id);
  if (peer != peers_.end() && peer->listed) return {};
  if (count_unlisted_peers() < config_.limits.non_member_connections_max / 2) return {};
  return "too many non-member nodes are connected";
}

/// Logs the new link and detects duplicate node ids. A restarted node replaces its link once, but
/// two nodes with the same id keep replacing each other's.
void Links::record_new_link(Peer& peer, const Link& link) {
  const Instant now = link.last_received;
  const std::string from = remote_address_text(link.stream.fd());
  if (const Link* existing = link_to(peer.id);
      existing != nullptr && existing->close_reason.empty()) {
    peer.link_replacements = now < peer.duplicate_id_until ? peer.link_replacements + 1 : 1;
    constexpr Duration kLinkReplacementWindow = seconds(3);
    peer.duplicate_id_until = now + kLinkReplacementWindow;
    if (peer.has_duplicate_id(now)) {
      return rate_limited_log_.log(
          LogLevel::error, now, "contested",
          fmt::format("two nodes have the id {}, and keep replacing each other's "
                      "connection: {} and {}. Stop one of them",
                      peer.id.value, remote_address_text(existing->stream.fd()), from));
    }
  }
  const std::string line = fmt::format("peer {} is up ({}){}", peer.id.value, from,
                                       link.stream.is_plaintext() ? "" : " with TLS");
  peer.listed ? log(LogLevel::info, "{}", line)
              : rate_limited_log_.log(LogLevel::info, now, "up", line);
}

std::vector<NodeId> Links::duplicate_ids(Instant now) const {
  std::vector<NodeId> ids;
  for (const Peer& peer : peers_) {
    if (peer.has_duplicate_id(now)) ids.push_back(peer.id);
  }
  return ids;
}

void Links::establish_link(Link& link) {
  Peer& peer = find_or_add(link.peer);
  record_new_link(peer, link);
  if (peer.outgoing == link.number) peer.outgoing = 0;
  if (const auto existing = links_.find(peer.link); existing != links_.end()) {
    // The peer restarted, so the old connection is half-open. The core gets PeerDown for it before
    // PeerUp for the new one.
    end(existing->second, "the peer has opened a new connection");
    if (existing->second.epoch != 0) {
      input_sink_.step(node::PeerDown{.peer = peer.id, .epoch = existing->second.epoch});
      existing->second.epoch = 0;
    }
  }
  link.state = LinkState::up;
  link.epoch = ++peer.last_link_epoch;
  peer.link = link.number;
  peer.backoff = Duration{0};
  peer.failures_since_up = 0;
  peer.last_tls_error.clear();
  peer.use_plaintext_next = false;
  if (compares_security_) request_report(peer.id);
  if (link.report_pending) link.held_frames.emplace();
  input_sink_.step(node::PeerUp{.peer = peer.id, .epoch = link.epoch});
}

}  // namespace snowflk::real
