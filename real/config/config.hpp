// The configuration of a server: one table of keys, used by the file, the flags, the environment
// variables, the documentation and CONFIG GET.
//
// This module parses and formats values, remembers where each was set (for error messages), and
// validates the configuration as a whole. It includes the core's options (node::Options).
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/kv/service.hpp"
#include "core/node/api/options.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

/// Whether `host` is an IP address rather than a name to resolve.
bool is_ip_address(const std::string& host);
/// Whether `host` is an IP address in its usual notation, or has the form of a host name.
bool is_valid_host(const std::string& host);

struct Address {
  std::string host;
  u16 port = 0;
  [[nodiscard]] bool is_set() const { return !host.empty(); }
  /// Whether this is the wildcard address. Neither this nor is_loopback() resolves names.
  [[nodiscard]] bool is_wildcard() const { return host == "0.0.0.0" || host == "::"; }
  [[nodiscard]] bool is_loopback() const {
    return host == "localhost" || host == "::1" ||
           (host.starts_with("127.") && is_ip_address(host));
  }
  /// Whether another node can connect to this address.
  [[nodiscard]] bool is_dialable() const {
    return is_valid_host(host) && !is_wildcard() && port != 0;
  }
  friend bool operator==(const Address&, const Address&) = default;
};

/// A member of the cluster, with its address for peers and, if given, for clients.
struct Member {
  NodeId id;
  Address address;
  Address clients = {};
  friend bool operator==(const Member&, const Member&) = default;
};

inline constexpr std::size_t kHostBytesMax = 255;
/// Reads "host:port". Accepts any visible host, because the log may hold one that is not valid.
Result<Address> parse_address(std::string_view text);
std::string text_of(const Address& address);
/// Parses "host:port" or "host:port@host:port": a peer address and an optional client address.
Result<Member> parse_addresses(NodeId id, std::string_view text);
std::string addresses_of(const Member& member);

/// Per-connection and global limits.
struct Limits {
  u64 connections_max = 4096;
  u64 query_bytes_max = 64ULL << 20;           // per connection: received but unparsed input
  u64 backlog_bytes_max = 64ULL << 20;         // per connection: unsent replies
  u64 client_bytes_max = 256ULL << 20;         // all connections: buffered requests and replies
  u64 peer_backlog_bytes_max = 32ULL << 20;    // per peer: unsent frames
  Duration slow_client_timeout = seconds(10);  // for a client that reads none of its replies
  Duration client_idle_timeout = Duration{0};  // zero: no limit
  Duration peer_timeout = seconds(3);          // idle timeout and handshake timeout
  Duration login_timeout = seconds(10);        // for a client's TLS handshake and login
  u64 non_member_connections_max = 64;         // peer port connections from non-members
};

/// The server's defaults. The core's election timeout is the Raft paper's 150 to 300 ms, which
/// suits dedicated machines. On a busy machine a healthy node may get no CPU time for that long.
inline node::Options server_options() {
  node::Options options;
  options.type = &kv::key_value_type();
  options.election_timeout_min = milliseconds(500);
  options.election_timeout_max = seconds(1);
  options.heartbeat_interval = milliseconds(100);
  options.park_timeout = seconds(2);
  return options;
}

/// Which connections a port accepts. `optional` accepts both TLS and plaintext. `mutual` requires
/// TLS with a client certificate; on the peer port, so does `on`.
SNOWFLK_ENUM(TlsMode, off, optional, on, mutual);
constexpr bool requires_tls(TlsMode mode) { return mode >= TlsMode::on; }

/// Paths of PEM files. An empty path means that the file is not configured.
struct TlsFiles {
  std::string cert{};
  std::string key{};
  std::string ca{};
};

struct JoinResponse;
/// A blocking query to the node at `join`. It owns all its state, so any thread may call it.
using JoinQuery = std::function<Result<JoinResponse>()>;

struct Config {
  /// The replicated state machine: the key-value store or a user-defined type.
  [[nodiscard]] const kv::Service& service() const { return kv::service_of(options.type); }

  node::Options options = server_options();
  /// Sorted by id. If `founders` is empty, these are the initial members and include this node.
  std::vector<Member> peers;
  Address join;  // client address of a member to join through; optional
  /// The initial members, if learned from the data directory or from the node at `join`.
  std::vector<NodeId> founders;
  std::vector<Member> discovered_members;  // the current members, as reported by the node at `join`
  JoinQuery join_query;                    // null if there is no need to query the node at `join`
  Address listen_clients{.host = "127.0.0.1", .port = 6379};  // if unset, there is no client port
  Address listen_peers;    // defaults to this node's address in `peers`
  Address listen_metrics;  // if unset, there is no metrics port
  std::string users_file;  // if empty, every client has admin rights
  TlsFiles tls;
  TlsMode tls_clients = TlsMode::off;
  TlsMode tls_peers = TlsMode::off;
  /// The ports that may be open to other machines: "none", "clients", "peers" or "all".
  std::string allow_unprotected = "none";
  bool allow_weaker = false;  // accept less protection than this node or its members had so far
  std::string join_user = "default";
  std::string join_password_file;
  std::string data_dir;
  std::string file;  // path of the configuration file; empty if there is none
  std::string log_level = "info";
  std::string log_format = "text";
  std::string journal;  // file that records the node's inputs for replay; empty to disable
  u64 journal_bytes = 64ULL << 20;
  std::string sentinel_name = "snowflk";
  bool close_without_leader = false;  // close client connections while there is no leader
  bool cut_signals = false;  // SIGUSR1 partitions the node from its peers, and SIGUSR2 heals it
  u64 drift_ppm = options.drift_ppm_max;
  Limits limits;
  /// Where each explicitly set key came from, e.g. "node.yml:3:7" or "--node-id".
  std::map<std::string, std::string, std::less<>> origins;

  [[nodiscard]] bool is_set(std::string_view key) const { return origins.contains(key); }
};

/// A slot points to a key's value in `Config`. Its type determines how the value is parsed and
/// printed.
struct ByteSizeValueRef {
  u64* bytes;
};
struct CountValueRef {
  u64* count;
};
using SettingValueRef =
    std::variant<ClusterId*, NodeId*, std::vector<Member>*, Address*, std::string*, Duration*,
                 ByteSizeValueRef, CountValueRef, bool*, TlsMode*>;

struct Key {
  std::string_view name;
  std::string_view help_text;  // description shown by --help
  SettingValueRef (*slot)(Config&);
};

/// All keys, in documentation order.
std::span<const Key> keys();

/// Sets `key` from `text`: 150ms, 64MiB, 127.0.0.1:7001, 1=10.0.0.1:7001,2=10.0.0.2:7001. A peer's
/// client address may follow an @: 1=10.0.0.1:7001@10.0.0.1:6379.
Result<void> set(Config& config, const Key& key, std::string_view text);
/// Like set(), but records `origin` and includes it in error messages.
Result<void> set_with_origin(Config& config, const Key& key, std::string_view text,
                             const std::string& origin);
/// Like set_with_origin(), by key name. The error for an unknown name suggests the closest match.
Result<void> set_by_name(Config& config, std::string_view name, std::string_view text,
                         const std::string& origin);
/// Formats the current value as text that set() accepts.
std::string show(const Config& config, const Key& key);

/// The key's flag (--node-id) and variable (SNOWFLK_NODE_ID).
std::string flag_of(const Key& key);
std::string env_variable_of(const Key& key);

/// Sets the keys whose environment variables exist.
Result<void> read_environment(Config& config);
/// Sets the keys that the YAML `text` gives. Errors have the form "NAME:LINE:COLUMN: message".
Result<void> read_yaml(Config& config, const std::string& text, std::string_view name);
/// Like read_yaml(), for the file at `path`.
Result<void> read_config_file(Config& config, const std::string& path);
/// Reads a small text file, converting line endings to LF and stripping a byte order mark.
Result<std::string> read_text_file(const std::string& path);
/// Converts CR and CRLF to LF.
std::string with_lf_endings(std::string_view text);
/// Strips a UTF-8 byte order mark and rejects UTF-16. `origin` is for error messages.
Result<std::string_view> without_byte_order_mark(std::string_view text, const std::string& origin);

/// This node's advertised peer and client addresses.
Member own_addresses(const Config& config);

/// The TLS part of `finalize_config`. A joining node needs it before it has discovered its cluster.
Result<void> finalize_tls_config(Config& config);
/// Fills in derived values (voters, listen addresses, some timeouts and sizes) and validates the
/// result. An error names the key, where it was set and what was expected. On success, the
/// configuration can start a node.
Result<void> finalize_config(Config& config);

}  // namespace snowflk::real
