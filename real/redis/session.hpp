// The settings and properties of a client's connection, and the server's counters.
//
// Plain records: clients.hpp owns them, connection commands read and change them, INFO shows them.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "core/base/types.hpp"
#include "core/kv/connection.hpp"
#include "core/wire/resp_reply.hpp"
#include "real/access/users.hpp"
#include "real/os/histogram.hpp"

namespace snowflk::real {

/// The mode set by CLIENT REPLY.
enum class ReplyMode : u8 {
  on,
  off,
  skip_next,  // the next request gets no reply; then `on` again
  skip_this,  // set while the skipped request executes
};

/// A WAIT command that is blocked until enough replicas have the entry at `index`.
struct AwaitedReplicas {
  LogIndex index;
  Instant since;
};

struct Session {
  u64 id = 0;
  std::string address;  // remote address
  std::string local_address;
  int fd = -1;
  Instant since;
  Instant last_active;                     // when the client last sent data
  std::string_view last_command = "NULL";  // name of the client's last command

  SharedUser user;       // null until the client has logged in
  bool has_tls = false;  // the TLS handshake is complete

  wire::Protocol protocol = wire::Protocol::resp2;
  ReplyMode replies = ReplyMode::on;
  std::string name;
  std::string library_name;
  std::string library_version;
  kv::TransactionState transaction;
  std::optional<AwaitedReplicas> awaited_replicas;
  bool close_if_leaderless = false;  // close this connection if the node stays without a leader
  std::set<std::string> channels;
  std::set<std::string> patterns;

  [[nodiscard]] std::size_t subscriptions() const { return channels.size() + patterns.size(); }
  /// Whether commands are restricted: a RESP2 subscriber cannot tell replies from pushed messages.
  [[nodiscard]] bool is_resp2_subscriber() const {
    return subscriptions() > 0 && protocol == wire::Protocol::resp2;
  }
};

/// All sessions by id. A session does not move while its connection lasts.
using Sessions = std::map<u64, Session>;

/// Statistics since startup or the last CONFIG RESETSTAT.
struct Counters {
  u64 connections = 0;
  u64 connections_rejected = 0;
  u64 connections_evicted = 0;  // closed by the server, e.g. for being slow or idle
  u64 handshakes_refused = 0;
  u64 logins_refused = 0;
  u64 commands_denied = 0;  // for insufficient rights
  u64 commands = 0;
  u64 errors = 0;
  u64 writes = 0;          // submitted to the core
  u64 writes_failed = 0;   // rejected by a node, or with an unknown outcome
  Histogram read_latency;  // recorded only if listen_metrics is set
  Histogram write_latency;
  u64 input_bytes = 0;
  u64 output_bytes = 0;
  u64 keyspace_hits = 0;  // reads that found a value
  u64 keyspace_misses = 0;
  Duration longest_iteration{};  // longest event loop iteration
  u64 commands_per_second = 0;   // over the last second or so
};

}  // namespace snowflk::real
