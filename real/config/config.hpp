// The configuration of a server: one table of keys, used by the file, the flags, the environment
// variables, the documentation and CONFIG GET.
//
// Owns the text form of each value, the place where it was read, and the check of all values
// together. The options of the core (node::Options) are a part of it.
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

struct Address {
  std::string host;
  u16 port = 0;
  [[nodiscard]] bool given() const { return !host.empty(); }
  /// Whether it stands for all addresses of a machine. These two look up no name.
  [[nodiscard]] bool is_wildcard() const { return host == "0.0.0.0" || host == "::"; }
  [[nodiscard]] bool is_loopback() const {
    return host == "localhost" || host == "::1" || host.starts_with("127.");
  }
  /// Whether another node can connect to it.
  [[nodiscard]] bool can_be_dialled() const { return given() && !is_wildcard() && port != 0; }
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
/// Whether `host` is an address, not a name to look up.
bool is_numeric(const std::string& host);
/// Reads "host:port".
Result<Address> parse_address(std::string_view text);
std::string text_of(const Address& address);
/// Reads "host:port" or "host:port@host:port", as `peers` and the log have it behind a number.
Result<Member> parse_addresses(NodeId id, std::string_view text);
std::string addresses_of(const Member& member);

/// Limits on connections: some for each one, some for all together.
struct Limits {
  u64 connections_max = 4096;
  u64 query_bytes_max = 64ULL << 20;    // of one connection: received, not yet parsed
  u64 backlog_bytes_max = 64ULL << 20;  // of one connection: replies not yet read by the client
  u64 client_bytes_max = 256ULL << 20;  // of all connections: requests and replies that wait
  u64 peer_backlog_bytes_max = 32ULL << 20;    // of one peer: frames that it has not read
  Duration slow_client_timeout = seconds(10);  // for a client that reads none of its replies
  Duration client_idle_timeout = Duration{0};  // zero: no limit
  Duration peer_timeout = seconds(3);          // of silence; also the time for the first hello
  Duration login_timeout = seconds(10);        // for a client's TLS handshake and login
  u64 strangers_max = 64;                      // connections to the peer port that are of no member
};

/// The core's own defaults are those of the paper, 150 to 300 ms, for dedicated machines. On a busy
/// machine a healthy node may get no processor time for that long.
inline node::Options server_options() {
  node::Options options;
  options.type = &kv::key_value_type();
  options.election_timeout_min = milliseconds(500);
  options.election_timeout_max = seconds(1);
  options.heartbeat_interval = milliseconds(100);
  options.park_timeout = seconds(2);
  return options;
}

/// What a port takes. `optional`: TLS and plain. `mutual`: only TLS with a certificate, as `on`
/// does between peers.
SNOWFLK_ENUM(TlsMode, off, optional, on, mutual);
constexpr bool requires_tls(TlsMode mode) { return mode >= TlsMode::on; }

/// Paths of PEM files; empty: not given.
struct TlsFiles {
  std::string cert{};
  std::string key{};
  std::string ca{};
};

struct JoinAnswer;
/// Asks the node at `join`, and blocks meanwhile. It borrows nothing, so any thread may call it.
using JoinQuery = std::function<Result<JoinAnswer>()>;

struct Config {
  /// What the node replicates.
  [[nodiscard]] const kv::Service& service() const { return kv::service_of(options.type); }

  node::Options options = server_options();
  /// Ascending by id. Without `founders`, these are the founders, and this node is one of them.
  std::vector<Member> peers;
  Address join;  // of a member, for clients; not given: the node asks nobody
  /// The members at index 0, if the directory or the node at `join` has told them.
  std::vector<NodeId> founders;
  std::vector<Member> told;  // the present members, as the node at `join` has told them
  JoinQuery join_query;      // null: the node does not need the one at `join`
  Address listen_clients{.host = "127.0.0.1", .port = 6379};  // not given: no port for clients
  Address listen_peers;    // not given: this node's own address in `peers`
  Address listen_metrics;  // not given: no port for metrics
  std::string users_file;  // empty: everybody has all rights
  TlsFiles tls;
  TlsMode tls_clients = TlsMode::off;
  TlsMode tls_peers = TlsMode::off;
  std::string join_user = "default";
  std::string join_password_file;
  std::string data_dir;
  std::string file;  // its path; empty: there are only flags and variables
  std::string log_level = "info";
  std::string log_format = "text";
  std::string journal;  // empty: none
  u64 journal_bytes = 64ULL << 20;
  std::string sentinel_name = "snowflk";
  bool close_without_leader = false;
  bool cut_signals = true;
  u64 drift_ppm = options.drift_ppm_max;
  Limits limits;
  /// For each given key, the place of its value: "node.yml:3:7", "--node-id".
  std::map<std::string, std::string, std::less<>> origins;

  [[nodiscard]] bool given(std::string_view key) const { return origins.contains(key); }
};

/// Points to the value of a key; its type decides the text form.
struct SizeSlot {
  u64* bytes;
};
struct CountSlot {
  u64* count;
};
using Slot = std::variant<ClusterId*, NodeId*, std::vector<Member>*, Address*, std::string*,
                          Duration*, SizeSlot, CountSlot, bool*, TlsMode*>;

struct Key {
  std::string_view name;
  std::string_view meaning;  // for --help
  Slot (*slot)(Config&);
};

/// All keys, in the order in which a person would write them.
std::span<const Key> keys();

/// Sets `key` from `text`: 150ms, 64MiB, 127.0.0.1:7001, 1=10.0.0.1:7001,2=10.0.0.2:7001. A peer's
/// address for clients may follow behind an @: 1=10.0.0.1:7001@10.0.0.1:6379.
Result<void> set(Config& config, const Key& key, std::string_view text);
/// The same, for a text that was read at `origin`. A failure names that place.
Result<void> set_from(Config& config, const Key& key, std::string_view text,
                      const std::string& origin);
/// The same for the key of this name. An unknown one is answered with the nearest.
Result<void> set_named(Config& config, std::string_view name, std::string_view text,
                       const std::string& origin);
/// The present value as a text that set() accepts.
std::string show(const Config& config, const Key& key);

/// The key's flag (--node-id) and variable (SNOWFLK_NODE_ID).
std::string flag_of(const Key& key);
std::string variable_of(const Key& key);

/// Sets the keys that the YAML `text` gives. The failure says "NAME:LINE:COLUMN: what is wrong".
Result<void> read_yaml(Config& config, const std::string& text, std::string_view name);
/// The same for the file at `path`.
Result<void> read_config_file(Config& config, const std::string& path);
/// A whole file that a configuration names, with LF line endings and no byte order mark.
Result<std::string> read_text_file(const std::string& path);
/// Converts CR and CRLF to LF.
std::string with_lf_endings(std::string_view text);
/// Refuses UTF-16. `origin` names the text in a failure.
Result<std::string_view> without_byte_order_mark(std::string_view text, const std::string& origin);

/// Where others reach this node.
Member own_addresses(const Config& config);

/// Whether `peers` has `host` in an address of this node.
bool is_own_name(const Config& config, const std::string& host);

/// The part of settle() that is about TLS. A newcomer needs it before it knows its cluster.
Result<void> settle_tls(Config& config);
/// Derives the values that follow from others (the voters, the addresses to listen at, some times
/// and sizes), and checks all values. A failure names the key, the place where it was read, and
/// what was expected. If it succeeds, the configuration can start a node.
Result<void> settle(Config& config);

}  // namespace snowflk::real
