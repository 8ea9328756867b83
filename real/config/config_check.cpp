// Derives the missing values of a configuration, and checks all values by a table of rules.
//
// A rule says which values it expects. check_rules() adds the origin of the wrong value.
#include <unistd.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "core/base/nearest.hpp"
#include "core/base/quantity.hpp"
#include "core/bitcask/io/layout.hpp"
#include "core/raft/quorum.hpp"
#include "core/wire/limits.hpp"
#include "real/config/config.hpp"
#include "real/os/text.hpp"

namespace snowflk::real {
namespace {

constexpr std::array<std::string_view, 6> kLogLevels{"trace", "debug", "info",
                                                     "warn",  "error", "off"};
constexpr std::array<std::string_view, 4> kPortSets{"none", "clients", "peers", "all"};
constexpr u64 kBlockBytes = 4096;
constexpr u64 kSegmentBytesMin = 64ULL << 10;
constexpr u64 kBufferBytesMin = 64ULL << 10;
constexpr u64 kClientBytesMin = 16ULL << 20;
constexpr u64 kPeerBufferBytesMin = 2ULL * wire::kFrameBytesMax;

using RuleError = std::optional<std::string>;

std::string value_text(const Config& config, std::string_view name) {
  return show(config, *std::ranges::find(keys(), name, &Key::name));
}

RuleError expect(bool condition, const std::string& expectation) {
  if (condition) return std::nullopt;
  return "expected " + expectation;
}
RuleError expect_positive(Duration duration) {
  return expect(duration > Duration{0}, "a time longer than 0s");
}

/// Expands `localhost` to both loopback addresses. Other hosts are not resolved.
std::vector<std::string> hosts_of(const Address& address) {
  if (address.host == "localhost") return {"127.0.0.1", "::1"};
  return {address.host};
}

RuleError validate_peers(const Config& config) {
  if (config.founders.empty() && config.peers.size() > raft::kVotersMax) {
    return "expected 1 to 9 members";
  }
  const auto duplicate = std::ranges::adjacent_find(config.peers, {}, &Member::id);
  if (duplicate != config.peers.end()) {
    return fmt::format("member {} is listed twice", duplicate->id.value);
  }
  std::map<std::string, u64> id_by_address;
  for (const Member& member : config.peers) {
    const u64 id = member.id.value;
    for (const Address& address : {member.address, member.clients}) {
      if (!address.is_set()) continue;
      const std::string port = ":" + std::to_string(address.port);
      for (const std::string& host : hosts_of(address)) {
        const u64 other = id_by_address.emplace(host + port, id).first->second;
        if (other != id) {
          return fmt::format("members {} and {} have the same address, {}", other, id,
                             address.host + port);
        }
      }
    }
    if (member.address == member.clients) {
      return "member " + std::to_string(id) + " has the same address for peers and for clients";
    }
  }
  return std::nullopt;
}

/// A node's own address may be a wildcard, because it is also the default for listen_peers.
RuleError validate_members_are_reachable(const Config& config) {
  const auto self = std::ranges::find(config.peers, config.options.self, &Member::id);
  const bool listens_on_loopback =
      self != config.peers.end() && self->address.is_loopback() && !config.listen_peers.is_set();
  for (const Member& member : config.peers) {
    if (member.id == config.options.self) continue;
    for (const Address& address : {member.address, member.clients}) {
      if (!address.is_set() || address.is_dialable()) continue;
      return fmt::format("nobody can connect to member {} at {}: give the address of its machine",
                         member.id.value, text_of(address));
    }
    if (listens_on_loopback && is_ip_address(member.address.host) &&
        !member.address.is_loopback()) {
      return fmt::format(
          "member {} at {} cannot connect to this node at {}: give the address of this machine, or "
          "set listen_peers",
          member.id.value, text_of(member.address), text_of(self->address));
    }
  }
  return std::nullopt;
}

RuleError validate_join(const Config& config) {
  const bool is_peer_port = std::ranges::count(config.peers, config.join, &Member::address) != 0;
  return expect(!config.join.is_set() || (config.join.is_dialable() && !is_peer_port),
                "the address where a member serves clients");
}

/// The node would create a file with such a name. One that exists is never abandoned.
RuleError validate_new_path(const std::string& path) {
  const bool needs_shell = path.starts_with('~') || path.starts_with('$') || path.contains("${");
  return expect(!needs_shell || ::access(path.c_str(), F_OK) == 0,
                "a path without ~ or variables, which only a shell expands");
}

RuleError validate_node_id(const Config& config) {
  if (config.options.self.nobody()) return "expected a positive integer";
  if (!config.founders.empty()) return std::nullopt;
  std::string ids;
  for (const auto& member : config.peers) {
    if (member.id == config.options.self) return std::nullopt;
    ids += (ids.empty() ? "" : ", ") + std::to_string(member.id.value);
  }
  return "expected one of the ids in peers (" + ids + ")";
}

RuleError validate_log_level(const Config& config) {
  if (std::ranges::find(kLogLevels, config.log_level) != kLogLevels.end()) return std::nullopt;
  std::string text = "expected trace, debug, info, warn, error or off";
  if (const auto suggestion = nearest(config.log_level, kLogLevels)) {
    text += " (did you mean '" + std::string{*suggestion} + "'?)";
  }
  return text;
}

RuleError validate_batch_size(const Config& config) {
  const u64 max_bytes = std::min<u64>(bitcask::kBatchBytesMax, config.options.segment_bytes / 4);
  const u64 bytes = config.options.batch_bytes_max;
  return expect(bytes >= 1 && bytes <= max_bytes,
                "a size from 1B to 4MiB, and at most a quarter of segment_size (" +
                    value_text(config, "segment_size") + ")");
}

struct Rule {
  std::string key;
  RuleError violation;
  std::string_view related_key = {};  // another key that the rule compares with
};

/// The outcomes of all rules, in the order in which errors are reported.
std::vector<Rule> evaluate_rules(const Config& config) {
  const node::Options& options = config.options;
  const Limits& limits = config.limits;
  const std::string longer_than_heartbeat_text =
      "a time longer than heartbeat_interval (" + print(options.heartbeat_interval) + ")";
  const u64 segment_size = options.segment_bytes;
  return {
      {"cluster_id", expect(options.cluster.value != 0, "a positive integer")},
      {"peers", validate_peers(config)},
      {"node_id", validate_node_id(config)},
      {"peers", validate_members_are_reachable(config)},
      {"join", validate_join(config)},
      {"data_dir", validate_new_path(config.data_dir)},
      {"journal", validate_new_path(config.journal)},
      {"allow_unprotected", expect(std::ranges::count(kPortSets, config.allow_unprotected) != 0,
                                   "none, clients, peers or all")},
      {"log_level", validate_log_level(config)},
      {"sentinel_name",
       expect(!config.sentinel_name.empty() && is_visible_ascii(config.sentinel_name), "one word")},
      {"log_format",
       expect(config.log_format == "text" || config.log_format == "json", "text or json")},
      {"login_timeout", expect_positive(limits.login_timeout)},
      {"journal_size",
       expect(config.journal_bytes >= 1ULL << 20 && config.journal_bytes <= 1ULL << 30,
              "a size from 1MiB to 1GiB")},
      {"heartbeat_interval", expect_positive(options.heartbeat_interval)},
      {"election_timeout_min",
       expect(options.election_timeout_min > options.heartbeat_interval,
              longer_than_heartbeat_text),
       "heartbeat_interval"},
      {"election_timeout_max",
       expect(
           options.election_timeout_max >= options.election_timeout_min,
           "a time of at least election_timeout_min (" + print(options.election_timeout_min) + ")"),
       "election_timeout_min"},
      {"park_timeout", expect_positive(options.park_timeout)},
      {"request_timeout", expect_positive(options.request_timeout)},
      {"lease_drift_ppm", expect(config.drift_ppm <= node::kDriftPpmMax,
                                 "a number up to " + std::to_string(node::kDriftPpmMax))},
      {"segment_size", expect(segment_size >= kSegmentBytesMin && segment_size % kBlockBytes == 0 &&
                                  segment_size <= bitcask::kSegmentBytesMax,
                              "a multiple of 4KiB from 64KiB to 1GiB")},
      {"batch_size", validate_batch_size(config)},
      {"connections_max", expect(limits.connections_max > 0, "a positive integer")},
      {"query_buffer_max",
       expect(limits.query_bytes_max >= kBufferBytesMin, "a size of at least 64KiB")},
      {"reply_backlog_max",
       expect(limits.backlog_bytes_max >= kBufferBytesMin, "a size of at least 64KiB")},
      {"client_memory_max",
       expect(limits.client_bytes_max >= kClientBytesMin,
              "a size of at least 16MiB, enough for two of the longest replies")},
      {"peer_backlog_max",
       expect(limits.peer_backlog_bytes_max >= kPeerBufferBytesMin,
              "a size of at least 16MiB, enough for two of the longest frames")},
      {"slow_client_timeout", expect_positive(limits.slow_client_timeout)},
      {"peer_timeout",
       expect(limits.peer_timeout > options.heartbeat_interval, longer_than_heartbeat_text),
       "heartbeat_interval"},
  };
}

Result<void> check_rules(const Config& config) {
  for (const auto& [key, violation, related_key] : evaluate_rules(config)) {
    if (!violation) continue;
    // If the invalid value is a default, point to where the related key was set.
    const auto origin = config.origins.find(config.is_set(key) ? key : related_key);
    const std::string where = origin == config.origins.end() ? "" : origin->second + ": ";
    const std::string found = key == "peers" ? "" : ", found '" + value_text(config, key) + "'";
    return fail(fmt::format("{}{}: {}{}", where, key, *violation, found));
  }
  return {};
}

/// Fails if a required key is not set.
Result<void> check_required_keys(const Config& config) {
  if (config.options.cluster.value == 0 && !config.is_set("cluster_id")) {
    return fail("cluster_id is missing: set it to the same positive integer on all nodes");
  }
  const bool has_node_id = !config.options.self.nobody() || config.is_set("node_id");
  if (!has_node_id) return fail("node_id is missing: set it to this node's id in peers");
  if (config.peers.empty() && config.founders.empty()) {
    return fail("peers is missing: set it to the cluster's initial members");
  }
  if (config.data_dir.empty()) {
    return fail("data_dir is missing: set it to the node's data directory");
  }
  return {};
}

/// Adapts defaults that would contradict the given values.
void adjust_defaults(Config& config) {
  auto& options = config.options;
  if (!config.is_set("batch_size")) {
    options.batch_bytes_max = std::min<u64>(options.batch_bytes_max, options.segment_bytes / 4);
  }
  if (!config.is_set("election_timeout_max")) {
    options.election_timeout_max =
        std::max(options.election_timeout_max, options.election_timeout_min * 2);
  }
}

void fill_in_addresses(Config& config) {
  const auto self = std::ranges::find(config.peers, config.options.self, &Member::id);
  if (self == config.peers.end()) return;
  if (!config.listen_peers.is_set()) config.listen_peers = self->address;
  if (!config.is_set("listen_clients") && self->clients.is_set()) {
    config.listen_clients = self->clients;
  }
}

bool addresses_overlap(const Address& a, const Address& b) {
  if (!a.is_set() || !b.is_set() || a.port == 0 || a.port != b.port) return false;
  const std::vector<std::string> hosts = hosts_of(a);
  return a.is_wildcard() || b.is_wildcard() ||
         std::ranges::find_first_of(hosts, hosts_of(b)) != hosts.end();
}

Result<void> check_listen_addresses(const Config& config) {
  const Address& clients = config.listen_clients;
  const Address& peers = config.listen_peers;
  const Address& metrics = config.listen_metrics;
  if (!peers.is_set()) {
    return fail("listen_peers is missing: set it to the address where peers connect");
  }
  if (addresses_overlap(clients, peers)) {
    return fail("listen_clients needs a port of its own, but " + text_of(clients) +
                " is the peer address");
  }
  if (addresses_overlap(metrics, clients) || addresses_overlap(metrics, peers)) {
    return fail("listen_metrics needs a port of its own, but " + text_of(metrics) +
                " is the client or peer address");
  }
  return {};
}

}  // namespace

Member own_addresses(const Config& config) {
  const auto own_entry = std::ranges::find(config.peers, config.options.self, &Member::id);
  Member own{.id = config.options.self, .address = config.listen_peers};
  if (own_entry != config.peers.end()) own = *own_entry;
  if (own.clients.is_set()) return own;
  const Address& clients = config.listen_clients;
  if (clients.is_wildcard()) {
    own.clients = {.host = own.address.host, .port = clients.port};
  } else if (!clients.is_loopback() || own.address.is_loopback()) {
    own.clients = clients;
  }
  return own;
}

Result<void> finalize_tls_config(Config& config) {
  // Reject empty paths: an unset shell variable must not disable authentication or TLS.
  for (const std::string key : {"users_file", "tls_cert", "tls_key", "tls_ca"}) {
    if (!config.is_set(key) || !value_text(config, key).empty()) continue;
    return fail(config.origins.at(key) + ": " + key + ": expected a path, found nothing");
  }
  const TlsFiles& files = config.tls;
  const bool has_file = !files.cert.empty() || !files.key.empty() || !files.ca.empty();
  if (has_file && !config.is_set("tls_clients")) config.tls_clients = TlsMode::on;
  if (has_file && !config.is_set("tls_peers")) config.tls_peers = TlsMode::on;
  if (config.tls_clients == TlsMode::off && config.tls_peers == TlsMode::off) return {};
  if (files.cert.empty()) return fail("tls_cert is missing: create one with 'snowflk certs'");
  if (files.key.empty()) return fail("tls_key is missing: set it to the key file of tls_cert");
  const bool verifies_certificates =
      config.tls_peers != TlsMode::off || config.tls_clients == TlsMode::mutual;
  if (verifies_certificates && files.ca.empty()) {
    return fail("tls_ca is missing: set it to the CA certificate that verifies peers and clients");
  }
  return {};
}

Result<void> finalize_config(Config& config) {
  if (auto finalized = finalize_tls_config(config); !finalized) return finalized;
  if (auto required_keys_check = check_required_keys(config); !required_keys_check) {
    return required_keys_check;
  }
  std::ranges::sort(config.peers, {}, &Member::id);
  adjust_defaults(config);
  if (auto checked = check_rules(config); !checked) return checked;
  config.options.drift_ppm_max = static_cast<u32>(config.drift_ppm);
  config.options.joins = !config.founders.empty();
  config.options.voters = config.founders;
  if (!config.options.joins) {
    for (const auto& member : config.peers) config.options.voters.push_back(member.id);
  }
  fill_in_addresses(config);
  if (auto checked = check_listen_addresses(config); !checked) return checked;
  // The core checks its own options too.
  if (const auto why = node::invalid(config.options)) return fail(*why);
  return {};
}

}  // namespace snowflk::real
