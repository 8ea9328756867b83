// Derives the missing values of a configuration, and checks all values by a table of rules.
//
// A rule says which values it expects. judge() adds the place where the wrong one was read.
#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <vector>

#include "core/base/nearest.hpp"
#include "core/bitcask/io/layout.hpp"
#include "core/raft/quorum.hpp"
#include "core/wire/limits.hpp"
#include "real/config/config.hpp"

namespace snowflk::real {
namespace {

constexpr std::array<std::string_view, 6> kLogLevels{"trace", "debug", "info",
                                                     "warn",  "error", "off"};
constexpr u64 kBlockBytes = 4096;
constexpr u64 kSegmentBytesMin = 64ULL << 10;
constexpr u64 kBufferBytesMin = 64ULL << 10;
constexpr u64 kClientBytesMin = 16ULL << 20;
constexpr u64 kPeerBufferBytesMin = 2ULL * wire::kFrameBytesMax;

using Wrong = std::optional<std::string>;

const Key& key_of(std::string_view name) { return *std::ranges::find(keys(), name, &Key::name); }
std::string shown(const Config& config, std::string_view name) {
  return show(config, key_of(name));
}

Wrong expected_unless(bool holds, std::string what) {
  if (holds) return std::nullopt;
  return "expected " + std::move(what);
}
Wrong longer_than_nothing(Duration span) {
  return expected_unless(span > Duration{0}, "a time longer than 0s");
}
Wrong at_least(u64 bytes, u64 least, std::string_view text) {
  return expected_unless(bytes >= least, "a size of at least " + std::string{text});
}

/// The host as it is written. `localhost` is both addresses of the loopback.
std::vector<std::string> hosts_of(const Address& address) {
  if (address.host == "localhost") return {"127.0.0.1", "::1"};
  return {address.host};
}

Wrong wrong_peers(const Config& config) {
  if (config.founders.empty() && config.peers.size() > raft::kVotersMax) {
    return "expected 1 to 9 members";
  }
  const auto twice = std::ranges::adjacent_find(config.peers, {}, &Member::id);
  if (twice != config.peers.end()) {
    return "member " + std::to_string(twice->id.value) + " is named twice";
  }
  std::map<std::string, u64> taken;
  for (const Member& member : config.peers) {
    const u64 id = member.id.value;
    for (const Address& address : {member.address, member.clients}) {
      if (!address.given()) continue;
      const std::string port = ":" + std::to_string(address.port);
      for (const std::string& host : hosts_of(address)) {
        const u64 other = taken.emplace(host + port, id).first->second;
        if (other != id) {
          return "members " + std::to_string(other) + " and " + std::to_string(id) +
                 " have the same address, " + address.host + port;
        }
      }
    }
    if (member.address == member.clients) {
      return "member " + std::to_string(id) + " has the same address for peers and for clients";
    }
  }
  return std::nullopt;
}

Wrong wrong_node_id(const Config& config) {
  if (config.options.self.nobody()) return "expected a number from 1 on";
  if (!config.founders.empty()) return std::nullopt;
  std::string ids;
  for (const auto& member : config.peers) {
    if (member.id == config.options.self) return std::nullopt;
    ids += (ids.empty() ? "" : ", ") + std::to_string(member.id.value);
  }
  return "expected one of those in peers (" + ids + ")";
}

Wrong wrong_log_level(const Config& config) {
  if (std::ranges::find(kLogLevels, config.log_level) != kLogLevels.end()) return std::nullopt;
  std::string text = "expected trace, debug, info, warn, error or off";
  if (const auto near = nearest(config.log_level, kLogLevels)) {
    text += " (did you mean '" + std::string{*near} + "'?)";
  }
  return text;
}

Wrong wrong_batch_size(const Config& config) {
  const u64 most = std::min<u64>(bitcask::kBatchBytesMax, config.options.segment_bytes / 4);
  const u64 bytes = config.options.batch_bytes_max;
  return expected_unless(bytes >= 1 && bytes <= most,
                         "a size from 1B to 4MiB, and to a quarter of segment_size (" +
                             shown(config, "segment_size") + ")");
}

struct Rule {
  std::string_view key;
  Wrong (*judge)(const Config&);
  std::string_view beside = {};  // another key that the rule compares with
};
constexpr std::array kRules{
    Rule{"cluster_id",
         [](const Config& c) {
           return expected_unless(c.options.cluster.value != 0, "a number from 1 on");
         }},
    Rule{"peers", wrong_peers},
    Rule{"node_id", wrong_node_id},
    Rule{"log_level", wrong_log_level},
    Rule{"sentinel_name",
         [](const Config& c) {
           const auto is_plain = [](char it) { return it > ' ' && it <= '~'; };
           return expected_unless(
               !c.sentinel_name.empty() && std::ranges::all_of(c.sentinel_name, is_plain),
               "one word");
         }},
    Rule{"log_format",
         [](const Config& c) {
           return expected_unless(c.log_format == "text" || c.log_format == "json", "text or json");
         }},
    Rule{"login_timeout",
         [](const Config& c) { return longer_than_nothing(c.limits.login_timeout); }},
    Rule{"journal_size",
         [](const Config& c) {
           return expected_unless(c.journal_bytes >= 1ULL << 20 && c.journal_bytes <= 1ULL << 30,
                                  "a size from 1MiB to 1GiB");
         }},
    Rule{"heartbeat_interval",
         [](const Config& c) { return longer_than_nothing(c.options.heartbeat_interval); }},
    Rule{"election_timeout_min",
         [](const Config& c) {
           return expected_unless(
               c.options.election_timeout_min > c.options.heartbeat_interval,
               "a time longer than heartbeat_interval (" + shown(c, "heartbeat_interval") + ")");
         },
         "heartbeat_interval"},
    Rule{"election_timeout_max",
         [](const Config& c) {
           return expected_unless(c.options.election_timeout_max >= c.options.election_timeout_min,
                                  "a time of at least election_timeout_min (" +
                                      shown(c, "election_timeout_min") + ")");
         },
         "election_timeout_min"},
    Rule{"park_timeout",
         [](const Config& c) { return longer_than_nothing(c.options.park_timeout); }},
    Rule{"request_timeout",
         [](const Config& c) { return longer_than_nothing(c.options.request_timeout); }},
    Rule{"lease_drift_ppm",
         [](const Config& c) {
           return expected_unless(c.drift_ppm <= node::kDriftPpmMax,
                                  "a number up to " + std::to_string(node::kDriftPpmMax));
         }},
    Rule{"segment_size",
         [](const Config& c) {
           const u64 bytes = c.options.segment_bytes;
           return expected_unless(bytes >= kSegmentBytesMin && bytes % kBlockBytes == 0 &&
                                      bytes <= bitcask::kSegmentBytesMax,
                                  "a multiple of 4KiB from 64KiB to 1GiB");
         }},
    Rule{"batch_size", wrong_batch_size},
    Rule{"connections_max",
         [](const Config& c) {
           return expected_unless(c.limits.connections_max > 0, "a number from 1 on");
         }},
    Rule{"query_buffer_max",
         [](const Config& c) {
           return at_least(c.limits.query_bytes_max, kBufferBytesMin, "64KiB");
         }},
    Rule{"reply_backlog_max",
         [](const Config& c) {
           return at_least(c.limits.backlog_bytes_max, kBufferBytesMin, "64KiB");
         }},
    Rule{"client_memory_max",
         [](const Config& c) {
           return at_least(c.limits.client_bytes_max, kClientBytesMin,
                           "16MiB, enough for two of the longest replies");
         }},
    Rule{"peer_backlog_max",
         [](const Config& c) {
           return at_least(c.limits.peer_backlog_bytes_max, kPeerBufferBytesMin,
                           "16MiB, enough for two of the longest frames");
         }},
    Rule{"slow_client_timeout",
         [](const Config& c) { return longer_than_nothing(c.limits.slow_client_timeout); }},
    Rule{"peer_timeout",
         [](const Config& c) {
           return expected_unless(
               c.limits.peer_timeout > c.options.heartbeat_interval,
               "a time longer than heartbeat_interval (" + shown(c, "heartbeat_interval") + ")");
         },
         "heartbeat_interval"},
};

std::expected<void, Failure> fail(std::string text) {
  return std::unexpected{Failure{std::move(text)}};
}

std::expected<void, Failure> judge(const Config& config, const Rule& rule) {
  const auto wrong = rule.judge(config);
  if (!wrong) return {};
  const std::string name{rule.key};
  auto origin = config.origins.find(rule.key);
  // If the wrong value is a default, the given value of the other key is the one to change.
  if (origin == config.origins.end()) origin = config.origins.find(rule.beside);
  const std::string where = origin == config.origins.end() ? "" : origin->second + ": ";
  const std::string found = name == "peers" ? "" : ", found '" + shown(config, rule.key) + "'";
  return fail(where + name + ": " + *wrong + found);
}

/// Names a key that is missing and has no default.
std::expected<void, Failure> find_missing(const Config& config) {
  const bool cluster = config.options.cluster.value != 0 || config.given("cluster_id");
  if (!cluster) return fail("cluster_id is missing: what is the number of the cluster, from 1 on?");
  const bool self = !config.options.self.nobody() || config.given("node_id");
  if (!self) return fail("node_id is missing: which of the peers is this node?");
  if (config.peers.empty() && config.founders.empty()) {
    return fail("peers is missing: which nodes make up the cluster?");
  }
  if (config.data_dir.empty()) return fail("data_dir is missing: which directory is for the log?");
  return {};
}

/// Adapts defaults that would contradict the given values.
void give_way(Config& config) {
  auto& options = config.options;
  if (!config.given("batch_size")) {
    options.batch_bytes_max = std::min<u64>(options.batch_bytes_max, options.segment_bytes / 4);
  }
  if (!config.given("election_timeout_max")) {
    options.election_timeout_max =
        std::max(options.election_timeout_max, options.election_timeout_min * 2);
  }
}

void fill_in_addresses(Config& config) {
  const auto self = std::ranges::find(config.peers, config.options.self, &Member::id);
  if (self == config.peers.end()) return;
  if (!config.listen_peers.given()) config.listen_peers = self->address;
  if (!config.given("listen_clients") && self->clients.given()) {
    config.listen_clients = self->clients;
  }
}

}  // namespace

Member own_addresses(const Config& config) {
  const auto listed = std::ranges::find(config.peers, config.options.self, &Member::id);
  Member own{.id = config.options.self, .address = config.listen_peers};
  if (listed != config.peers.end()) own = *listed;
  if (own.clients.given()) return own;
  const Address& clients = config.listen_clients;
  if (clients.is_wildcard()) {
    own.clients = {.host = own.address.host, .port = clients.port};
  } else if (!clients.is_loopback() || own.address.is_loopback()) {
    own.clients = clients;
  }
  return own;
}

bool is_own_name(const Config& config, const std::string& host) {
  const auto self = std::ranges::find(config.peers, config.options.self, &Member::id);
  return self != config.peers.end() && (self->address.host == host || self->clients.host == host);
}

std::expected<void, Failure> settle_tls(Config& config) {
  // An unset variable in a script must not leave a node open.
  for (const std::string key : {"users_file", "tls_cert", "tls_key", "tls_ca"}) {
    if (!config.given(key) || !shown(config, key).empty()) continue;
    return fail(config.origins.at(key) + ": " + key + ": expected a path, found nothing");
  }
  const TlsFiles& files = config.tls;
  const bool has_file = !files.cert.empty() || !files.key.empty() || !files.ca.empty();
  if (has_file && !config.given("tls_clients")) config.tls_clients = TlsMode::on;
  if (has_file && !config.given("tls_peers")) config.tls_peers = TlsMode::on;
  if (config.tls_clients == TlsMode::off && config.tls_peers == TlsMode::off) return {};
  if (files.cert.empty()) return fail("tls_cert is missing: snowflk certs makes a certificate");
  if (files.key.empty()) return fail("tls_key is missing: which file has the key of tls_cert?");
  const bool verifies = config.tls_peers != TlsMode::off || config.tls_clients == TlsMode::mutual;
  if (verifies && files.ca.empty()) {
    return fail("tls_ca is missing: which authority has signed the certificates of the others?");
  }
  return {};
}

std::expected<void, Failure> settle(Config& config) {
  if (auto settled = settle_tls(config); !settled) return settled;
  if (auto missing = find_missing(config); !missing) return missing;
  std::ranges::sort(config.peers, {}, &Member::id);
  give_way(config);
  for (const auto& rule : kRules) {
    if (auto judged = judge(config, rule); !judged) return judged;
  }
  config.options.drift_ppm_max = static_cast<u32>(config.drift_ppm);
  config.options.joins = !config.founders.empty();
  config.options.voters = config.founders;
  if (!config.options.joins) {
    for (const auto& member : config.peers) config.options.voters.push_back(member.id);
  }
  fill_in_addresses(config);
  if (!config.listen_peers.given()) {
    return fail("listen_peers is missing: at which address do the other members reach this node?");
  }
  const Address& metrics = config.listen_metrics;
  if (metrics.port != 0 && (metrics == config.listen_clients || metrics == config.listen_peers)) {
    return fail("listen_metrics needs a port of its own, but " + text_of(metrics) +
                " has another use");
  }
  // The core checks its own options too.
  if (const auto why = node::invalid(config.options)) return fail(*why);
  return {};
}

}  // namespace snowflk::real
