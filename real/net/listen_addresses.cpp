#include "real/net/listen_addresses.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "real/os/clock.hpp"
#include "real/os/log.hpp"

namespace snowflk::real {
namespace {

/// Whether other machines can reach a port at `address`. An unset address opens no port.
Result<bool> resolves_beyond_loopback(const Address& address) {
  if (!address.is_set()) return false;
  const auto endpoints = Endpoint::find(address);
  if (!endpoints) {
    return fail("cannot listen at " + text_of(address) + ": " + endpoints.error().text);
  }
  return !std::ranges::all_of(*endpoints, &Endpoint::is_loopback);
}

/// Members whose names do not resolve yet are checked when they are dialled.
Result<void> check_members_are_local(const Config& config, const std::string& loopback_name) {
  for (const std::vector<Member>* members : {&config.peers, &config.discovered_members}) {
    for (const Member& member : *members) {
      if (member.id == config.options.self || !member.address.is_set()) continue;
      const auto endpoints = Endpoint::find(member.address);
      if (!endpoints || endpoints->front().is_loopback()) continue;
      return permanent_failure(loopback_name_error(loopback_name, member.id, endpoints->front()));
    }
  }
  return {};
}

}  // namespace

void await_listen_addresses(const Config& config, Instant deadline) {
  constexpr Duration kLookupInterval = milliseconds(500);
  for (const Address& address :
       {config.listen_peers, config.listen_clients, config.listen_metrics}) {
    for (bool is_first = true;; is_first = false) {
      const auto resolved = resolves_beyond_loopback(address);
      if (resolved || monotonic_now() >= deadline) break;
      if (is_first) {
        log(LogLevel::warn,
            "{}. Waiting until it resolves; listen_peers, listen_clients and listen_metrics can "
            "give "
            "IP addresses instead",
            resolved.error().text);
      }
      sleep_for(kLookupInterval);
    }
  }
}

Result<ResolvedListenAddresses> resolve_listen_addresses(const Config& config) {
  ResolvedListenAddresses resolved;
  for (const auto& [address, is_exposed] :
       {std::pair{config.listen_clients, &resolved.exposed.clients},
        std::pair{config.listen_peers, &resolved.exposed.peers}}) {
    const auto is_beyond_loopback = resolves_beyond_loopback(address);
    if (!is_beyond_loopback) return std::unexpected{is_beyond_loopback.error()};
    *is_exposed = *is_beyond_loopback;
    if (address.is_set() && !*is_exposed && !address.is_loopback()) {
      resolved.loopback_name = address.host;
    }
  }
  if (resolved.loopback_name.empty()) return resolved;
  const auto checked = check_members_are_local(config, resolved.loopback_name);
  if (!checked) return std::unexpected{checked.error()};
  return resolved;
}

std::string loopback_name_error(const std::string& name, NodeId member, const Endpoint& endpoint) {
  return fmt::format(
      "this node's name {} resolves only to a loopback address, but member {} is at {}. Correct "
      "/etc/hosts, or set listen_peers and listen_clients to addresses that other machines can "
      "reach",
      name, member.value, endpoint.numeric_text());
}

}  // namespace snowflk::real
