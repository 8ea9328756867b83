#include "real/config/config.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>

namespace snowflk::real {
namespace {

constexpr std::array kKeys{
    Key{"cluster_id", "the cluster id; nodes of different clusters do not connect",
        [](Config& c) -> SettingValueRef { return &c.options.cluster; }},
    Key{"node_id", "this node's id", [](Config& c) -> SettingValueRef { return &c.options.self; }},
    Key{"peers",
        "the initial members, including this node: each one's peer address and optional client "
        "address",
        [](Config& c) -> SettingValueRef { return &c.peers; }},
    Key{"join", "the client address of an existing member, through which a new node joins",
        [](Config& c) -> SettingValueRef { return &c.join; }},
    Key{"join_user", "the user that a new node logs in as at the join address",
        [](Config& c) -> SettingValueRef { return &c.join_user; }},
    Key{"join_password_file",
        "a file with the password of join_user; if not given, the node does not log in",
        [](Config& c) -> SettingValueRef { return &c.join_password_file; }},
    Key{"data_dir", "the data directory; only one server may use it",
        [](Config& c) -> SettingValueRef { return &c.data_dir; }},
    Key{"listen_clients", "the address where clients connect",
        [](Config& c) -> SettingValueRef { return &c.listen_clients; }},
    Key{"listen_peers", "the address where peers connect; defaults to this node's entry in peers",
        [](Config& c) -> SettingValueRef { return &c.listen_peers; }},
    Key{"listen_metrics",
        "the HTTP address for /metrics, /health and /ready; disabled if not given",
        [](Config& c) -> SettingValueRef { return &c.listen_metrics; }},
    Key{"users_file", "a file of users and their rights; if not given, every client is an admin",
        [](Config& c) -> SettingValueRef { return &c.users_file; }},
    Key{"login_timeout", "how long a client may take for its TLS handshake and its login",
        [](Config& c) -> SettingValueRef { return &c.limits.login_timeout; }},
    Key{"tls_cert", "the node's certificate; with it, tls_clients and tls_peers are on by default",
        [](Config& c) -> SettingValueRef { return &c.tls.cert; }},
    Key{"tls_key", "the private key for tls_cert",
        [](Config& c) -> SettingValueRef { return &c.tls.key; }},
    Key{"tls_ca", "the CA certificates that the node trusts",
        [](Config& c) -> SettingValueRef { return &c.tls.ca; }},
    Key{"tls_clients", "TLS for clients: off, optional, on, or mutual for client certificates too",
        [](Config& c) -> SettingValueRef { return &c.tls_clients; }},
    Key{"tls_peers", "mutual TLS between peers: off, optional or on",
        [](Config& c) -> SettingValueRef { return &c.tls_peers; }},
    Key{"allow_unprotected",
        "the ports that other machines may reach without a login or peer TLS: none, clients, peers "
        "or all",
        [](Config& c) -> SettingValueRef { return &c.allow_unprotected; }},
    Key{"allow_weaker",
        "whether to start with less protection than before, or than another member has: on or off",
        [](Config& c) -> SettingValueRef { return &c.allow_weaker; }},
    Key{"election_timeout_min", "the lower bound of the randomized election timeout",
        [](Config& c) -> SettingValueRef { return &c.options.election_timeout_min; }},
    Key{"election_timeout_max", "the upper bound of the randomized election timeout",
        [](Config& c) -> SettingValueRef { return &c.options.election_timeout_max; }},
    Key{"heartbeat_interval", "the time between two heartbeats of a leader",
        [](Config& c) -> SettingValueRef { return &c.options.heartbeat_interval; }},
    Key{"park_timeout", "how long a request waits for a leader before it is refused",
        [](Config& c) -> SettingValueRef { return &c.options.park_timeout; }},
    Key{"request_timeout", "how long a write may take before it times out with an unknown outcome",
        [](Config& c) -> SettingValueRef { return &c.options.request_timeout; }},
    Key{"lease_reads",
        "serve reads under a leader lease, which assumes bounded clock drift: on or off",
        [](Config& c) -> SettingValueRef { return &c.options.leases; }},
    Key{"lease_drift_ppm", "the maximum clock drift that leases tolerate, in parts per million",
        [](Config& c) -> SettingValueRef { return CountValueRef{&c.drift_ppm}; }},
    Key{"segment_size", "the size of a log segment, preallocated when it is created",
        [](Config& c) -> SettingValueRef { return ByteSizeValueRef{&c.options.segment_bytes}; }},
    Key{"batch_size", "the maximum size of a group commit (entries that share one fsync)",
        [](Config& c) -> SettingValueRef { return ByteSizeValueRef{&c.options.batch_bytes_max}; }},
    Key{"value_cache", "the size of the cache for values and recent log entries",
        [](Config& c) -> SettingValueRef {
          return ByteSizeValueRef{&c.options.value_cache_bytes};
        }},
    Key{"scrub_interval", "the pause between background scans for corruption; 0s disables them",
        [](Config& c) -> SettingValueRef { return &c.options.scrub_interval; }},
    Key{"connections_max", "the maximum number of client connections",
        [](Config& c) -> SettingValueRef { return CountValueRef{&c.limits.connections_max}; }},
    Key{"query_buffer_max", "the maximum unparsed input per client",
        [](Config& c) -> SettingValueRef { return ByteSizeValueRef{&c.limits.query_bytes_max}; }},
    Key{"reply_backlog_max",
        "bytes of unread replies above which a client is disconnected if it stops reading",
        [](Config& c) -> SettingValueRef { return ByteSizeValueRef{&c.limits.backlog_bytes_max}; }},
    Key{"client_memory_max",
        "the memory limit for the buffered requests and replies of all clients",
        [](Config& c) -> SettingValueRef { return ByteSizeValueRef{&c.limits.client_bytes_max}; }},
    Key{"peer_backlog_max", "the send queue size per peer above which messages are dropped",
        [](Config& c) -> SettingValueRef {
          return ByteSizeValueRef{&c.limits.peer_backlog_bytes_max};
        }},
    Key{"slow_client_timeout",
        "a client that reads none of its replies for this long is disconnected",
        [](Config& c) -> SettingValueRef { return &c.limits.slow_client_timeout; }},
    Key{"client_idle_timeout",
        "a client that sends nothing for this long is disconnected; 0s disables this",
        [](Config& c) -> SettingValueRef { return &c.limits.client_idle_timeout; }},
    Key{"sentinel_name", "the master name that Redis Sentinel clients use to find the leader",
        [](Config& c) -> SettingValueRef { return &c.sentinel_name; }},
    Key{"close_without_leader",
        "whether to disconnect clients that read or write while there is no leader: on or off",
        [](Config& c) -> SettingValueRef { return &c.close_without_leader; }},
    Key{"peer_timeout", "how long a peer may be silent before the node reconnects to it",
        [](Config& c) -> SettingValueRef { return &c.limits.peer_timeout; }},
    Key{"log_level", "the least severe level to log: trace, debug, info, warn, error or off",
        [](Config& c) -> SettingValueRef { return &c.log_level; }},
    Key{"log_format", "the format of log output: text or json",
        [](Config& c) -> SettingValueRef { return &c.log_format; }},
    Key{"journal", "a file that records the node's inputs for 'sim replay'; disabled if not given",
        [](Config& c) -> SettingValueRef { return &c.journal; }},
    Key{"journal_size", "the size at which the journal is rotated to FILE.old",
        [](Config& c) -> SettingValueRef { return ByteSizeValueRef{&c.journal_bytes}; }},
    Key{"cut_signals", "whether SIGUSR1 cuts the node off from its peers until SIGUSR2: on or off",
        [](Config& c) -> SettingValueRef { return &c.cut_signals; }},
};

}  // namespace

std::span<const Key> keys() { return kKeys; }

std::string flag_of(const Key& key) {
  std::string flag = "--" + std::string{key.name};
  std::ranges::replace(flag, '_', '-');
  return flag;
}

std::string env_variable_of(const Key& key) {
  std::string variable = "SNOWFLK_" + std::string{key.name};
  for (char& letter : variable) {
    letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  }
  return variable;
}

Result<void> set_with_origin(Config& config, const Key& key, std::string_view text,
                             const std::string& origin) {
  if (auto result = set(config, key, text); !result) {
    return fail(origin + ": " + std::string{key.name} + ": " + result.error().text);
  }
  config.origins.insert_or_assign(std::string{key.name}, origin);
  return {};
}

Result<void> read_environment(Config& config) {
  for (const Key& key : keys()) {
    const std::string variable = env_variable_of(key);
    // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing here sets the environment.
    const char* text = std::getenv(variable.c_str());
    if (text == nullptr) continue;
    if (auto result = set_with_origin(config, key, text, variable); !result) return result;
  }
  return {};
}

}  // namespace snowflk::real
