// The table of peers, and when and where each is dialled.
#include <algorithm>
#include <utility>

#include "real/access/exposure.hpp"
#include "real/net/listen_addresses.hpp"
#include "real/os/clock.hpp"
#include "real/os/log.hpp"
#include "real/peers/links.hpp"

namespace snowflk::real {
namespace {

constexpr Duration kBackoffMin = milliseconds(20);
constexpr Duration kBackoffMax = seconds(1);
/// The node with the lower id waits this long, so that the other node normally dials first.
constexpr Duration kLowerIdDialDelay = milliseconds(250);

}  // namespace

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
  return *peers_.insert(at, {.id = id, .last_link_epoch = dropped_epoch_max_});
}

void Links::open() {
  is_open_ = true;
  port_.set_open(true);
  for (Peer& peer : peers_) {
    if (peer.id > self_) peer.next_dial_at = monotonic_now() + kLowerIdDialDelay;
  }
}

void Links::update(std::span<const Member> listed, bool dials, Instant now) {
  dials_ = dials;
  for (Peer& peer : peers_) peer.listed = false;
  for (const Member& member : listed) {
    if (member.id == self_) continue;
    Peer& peer = find_or_add(member.id);
    peer.listed = true;
    if (peer.address == member.address) continue;
    peer.address = member.address;
    peer.backoff = Duration{0};
    peer.next_dial_at = peer.id > self_ ? now + kLowerIdDialDelay : now;
  }
  drop_unlisted_peers();
}

void Links::drop_unlisted_peers() {
  std::erase_if(peers_, [&](const Peer& peer) {
    if (peer.listed || peer.is_resolving || peer.link != 0 || peer.outgoing != 0) return false;
    dropped_epoch_max_ = std::max(dropped_epoch_max_, peer.last_link_epoch);
    return true;
  });
}

u64 Links::count_unlisted_peers() const {
  return static_cast<u64>(std::ranges::count_if(
      peers_, [](const Peer& candidate) { return !candidate.listed && candidate.link != 0; }));
}

std::vector<NodeId> Links::connected() const {
  std::vector<NodeId> ids;
  for (const Peer& peer : peers_) {
    if (peer.link != 0) ids.push_back(peer.id);
  }
  return ids;
}

// ---- Dialling ---------------------------------------------------------------------------------

void Links::schedule_redial(Peer& peer, Instant now) const {
  const Duration min_backoff = peer.id > self_ ? kLowerIdDialDelay : kBackoffMin;
  peer.backoff = std::clamp(peer.backoff * 2, min_backoff, kBackoffMax);
  if (config_.options.voters == std::vector{peer.id}) {
    peer.backoff = kSoleInitialMemberRedialInterval;
  }
  peer.next_dial_at = now + peer.backoff;
}

/// Whether to look up the address of `peer`: to dial it, or to learn whether it is on another
/// machine.
bool Links::should_resolve_address(const Peer& peer) const {
  if (!peer.listed || !peer.address.is_set() || peer.link != 0 || peer.outgoing != 0) return false;
  return dials_ || !loopback_name_.empty();
}

/// Resolves the host name before every dial, because its DNS record may change or appear later.
void Links::resolve_address(Peer& peer, Instant now) {
  schedule_redial(peer, now);
  if (peer.is_resolving) return;
  peer.is_resolving = true;
  resolver_.start_lookup(peer.id, peer.address);
}

void Links::on_resolved(Instant now) {
  for (const ResolvedHost& host : resolver_.collect_results()) {
    Peer& peer = *find_peer(host.member);
    peer.is_resolving = false;
    if (!host.endpoints) {
      log_failure(peer, host.endpoints.error().text, now);
      continue;
    }
    const Endpoint& endpoint = (*host.endpoints)[peer.dial_attempts % host.endpoints->size()];
    if (!loopback_name_.empty() && !endpoint.is_loopback()) {
      refusal_ = loopback_name_error(loopback_name_, peer.id, endpoint);
    } else if (dials_ && should_resolve_address(peer)) {
      dial(peer, endpoint, now);
    }
  }
  drop_unlisted_peers();
}

void Links::dial(Peer& peer, const Endpoint& endpoint, Instant now) {
  if (is_isolated_) return schedule_redial(peer, now);
  peer.dial_attempts += 1;
  if (!endpoint.is_loopback() && !allows_remote_peers(config_)) {
    return log_failure(peer,
                       "it is not dialled, because anybody at " + endpoint.numeric_text() +
                           " could act as a member: set tls_peers to on, or allow_unprotected",
                       now);
  }
  auto fd = endpoint.dial();
  if (!fd) return log_failure(peer, fd.error().text, now);  // on_timer() tries again.
  Link* link = adopt(std::move(*fd), true, now);
  if (link == nullptr) return;
  link->state = LinkState::connecting;
  link->outgoing = true;
  link->peer = peer.id;
  peer.outgoing = link->number;
}

/// Logs once per outage, not once per connection attempt.
void Links::log_failure(Peer& peer, std::string_view why, Instant now) {
  peer.failures_since_up += 1;
  if (peer.failures_since_up > 1) return;
  const std::string line = fmt::format("peer {} is down: {}", peer.id.value, why);
  peer.listed ? log(LogLevel::warn, "{}", line)
              : rate_limited_log_.log(LogLevel::info, now, "down", line);
}

}  // namespace snowflk::real
