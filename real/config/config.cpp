#include "real/config/config.hpp"

#include <algorithm>
#include <array>
#include <cctype>

namespace snowflk::real {
namespace {

constexpr std::array kKeys{
    Key{"cluster_id", "the number of the cluster; nodes of different clusters do not connect",
        [](Config& c) -> Slot { return &c.options.cluster; }},
    Key{"node_id", "the number of this node", [](Config& c) -> Slot { return &c.options.self; }},
    Key{"peers",
        "the first members, also this node: the address of each for peers and, if given, for "
        "clients",
        [](Config& c) -> Slot { return &c.peers; }},
    Key{"join", "a member's address for clients; a new node asks there how to join its cluster",
        [](Config& c) -> Slot { return &c.join; }},
    Key{"join_user", "the user with which a new node logs in there",
        [](Config& c) -> Slot { return &c.join_user; }},
    Key{"join_password_file",
        "a file with that user's password; if not given, the node does not log in",
        [](Config& c) -> Slot { return &c.join_password_file; }},
    Key{"data_dir", "the directory of the log; only one server may use it",
        [](Config& c) -> Slot { return &c.data_dir; }},
    Key{"listen_clients", "the address where clients connect",
        [](Config& c) -> Slot { return &c.listen_clients; }},
    Key{"listen_peers", "the address where peers connect; if not given, the node's own in peers",
        [](Config& c) -> Slot { return &c.listen_peers; }},
    Key{"listen_metrics", "the address of /metrics, /health and /ready; if not given, none",
        [](Config& c) -> Slot { return &c.listen_metrics; }},
    Key{"users_file", "the users and their rights; if not given, everybody has all rights",
        [](Config& c) -> Slot { return &c.users_file; }},
    Key{"login_timeout", "how long a client may take for its TLS handshake and its login",
        [](Config& c) -> Slot { return &c.limits.login_timeout; }},
    Key{"tls_cert", "the node's certificate; with it, tls_clients and tls_peers are on by default",
        [](Config& c) -> Slot { return &c.tls.cert; }},
    Key{"tls_key", "the private key of that certificate",
        [](Config& c) -> Slot { return &c.tls.key; }},
    Key{"tls_ca", "the certificates of the authorities that the node trusts",
        [](Config& c) -> Slot { return &c.tls.ca; }},
    Key{"tls_clients", "TLS for clients: off, optional, on, or mutual for client certificates too",
        [](Config& c) -> Slot { return &c.tls_clients; }},
    Key{"tls_peers", "mutual TLS between peers: off, optional or on",
        [](Config& c) -> Slot { return &c.tls_peers; }},
    Key{"election_timeout_min",
        "the shortest silence of the leader after which a node starts an election",
        [](Config& c) -> Slot { return &c.options.election_timeout_min; }},
    Key{"election_timeout_max",
        "the longest silence of the leader after which a node starts an election",
        [](Config& c) -> Slot { return &c.options.election_timeout_max; }},
    Key{"heartbeat_interval", "the time between two heartbeats of a leader",
        [](Config& c) -> Slot { return &c.options.heartbeat_interval; }},
    Key{"park_timeout", "how long a request waits for a leader before it is refused",
        [](Config& c) -> Slot { return &c.options.park_timeout; }},
    Key{"request_timeout", "how long a write waits for its outcome before it is called unknown",
        [](Config& c) -> Slot { return &c.options.request_timeout; }},
    Key{"lease_reads", "whether a leader answers reads by a lease, which trusts clocks: on or off",
        [](Config& c) -> Slot { return &c.options.leases; }},
    Key{"lease_drift_ppm",
        "for leases: by how many parts per million a member's clock runs fast or slow at most",
        [](Config& c) -> Slot { return CountSlot{&c.drift_ppm}; }},
    Key{"segment_size", "the size of a log file, reserved when it is created",
        [](Config& c) -> Slot { return SizeSlot{&c.options.segment_bytes}; }},
    Key{"batch_size", "the most bytes of entries that share one write and one fsync",
        [](Config& c) -> Slot { return SizeSlot{&c.options.batch_bytes_max}; }},
    Key{"value_cache", "memory for values and recent entries",
        [](Config& c) -> Slot { return SizeSlot{&c.options.value_cache_bytes}; }},
    Key{"scrub_interval",
        "the pause between two slow readings of all data, which find damage; 0s: none",
        [](Config& c) -> Slot { return &c.options.scrub_interval; }},
    Key{"connections_max", "the most clients at a time; more are refused",
        [](Config& c) -> Slot { return CountSlot{&c.limits.connections_max}; }},
    Key{"query_buffer_max", "the most bytes of a client's requests that are not yet parsed",
        [](Config& c) -> Slot { return SizeSlot{&c.limits.query_bytes_max}; }},
    Key{"reply_backlog_max",
        "bytes of unread replies above which a client is cut off if it stops reading",
        [](Config& c) -> Slot { return SizeSlot{&c.limits.backlog_bytes_max}; }},
    Key{"client_memory_max",
        "the most bytes of requests and replies that wait, for all clients together",
        [](Config& c) -> Slot { return SizeSlot{&c.limits.client_bytes_max}; }},
    Key{"peer_backlog_max", "bytes of unread frames to a peer above which further ones are dropped",
        [](Config& c) -> Slot { return SizeSlot{&c.limits.peer_backlog_bytes_max}; }},
    Key{"slow_client_timeout", "a client that reads none of its replies for this long is cut off",
        [](Config& c) -> Slot { return &c.limits.slow_client_timeout; }},
    Key{"client_idle_timeout", "a client that sends nothing for this long is cut off; 0s: never",
        [](Config& c) -> Slot { return &c.limits.client_idle_timeout; }},
    Key{"sentinel_name", "the name under which clients of Sentinel ask for the leader",
        [](Config& c) -> Slot { return &c.sentinel_name; }},
    Key{"close_without_leader",
        "whether a node without a leader closes the connections that read or write: on or off",
        [](Config& c) -> Slot { return &c.close_without_leader; }},
    Key{"peer_timeout",
        "the silence of a peer after which its connection is closed and opened again",
        [](Config& c) -> Slot { return &c.limits.peer_timeout; }},
    Key{"log_level", "the least severe level to log: trace, debug, info, warn, error or off",
        [](Config& c) -> Slot { return &c.log_level; }},
    Key{"log_format", "the form of a line of the log: text or json",
        [](Config& c) -> Slot { return &c.log_format; }},
    Key{"journal",
        "a file for all inputs of the node, which sim replay repeats; if not given, none",
        [](Config& c) -> Slot { return &c.journal; }},
    Key{"journal_size", "the size of that file; when it is full, it becomes FILE.old",
        [](Config& c) -> Slot { return SizeSlot{&c.journal_bytes}; }},
    Key{"cut_signals", "whether SIGUSR1 cuts the node off from its peers until SIGUSR2: on or off",
        [](Config& c) -> Slot { return &c.cut_signals; }},
};

}  // namespace

std::span<const Key> keys() { return kKeys; }

std::string flag_of(const Key& key) {
  std::string flag = "--" + std::string{key.name};
  std::ranges::replace(flag, '_', '-');
  return flag;
}

std::string variable_of(const Key& key) {
  std::string variable = "SNOWFLK_" + std::string{key.name};
  for (char& letter : variable) {
    letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  }
  return variable;
}

Result<void> set_from(Config& config, const Key& key, std::string_view text,
                      const std::string& origin) {
  if (auto done = set(config, key, text); !done) {
    return fail(origin + ": " + std::string{key.name} + ": " + done.error().text);
  }
  config.origins.insert_or_assign(std::string{key.name}, origin);
  return {};
}

}  // namespace snowflk::real
