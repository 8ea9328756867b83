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

/// CLIENT REPLY.
enum class ReplyMode : u8 {
  on,
  off,
  skip_next,  // the next request gets no reply; then `on` again
  skip_this,  // only while that request is carried out
};

/// A WAIT that has no reply yet.
struct AwaitedReplicas {
  LogIndex index;
  Instant since;
};

struct Session {
  u64 id = 0;
  std::string address;        // of the client
  std::string local_address;  // of the server's end
  int fd = -1;
  Instant since;
  Instant asked;                   // when it last sent something
  std::string_view last = "NULL";  // its last command, from the command table

  SharedUser user;       // null: it has not logged in
  bool has_tls = false;  // Its handshake has ended.

  wire::Protocol protocol = wire::Protocol::resp2;
  ReplyMode replies = ReplyMode::on;
  std::string name;
  std::string library_name;
  std::string library_version;
  kv::Multi transaction;
  std::optional<AwaitedReplicas> awaited_replicas;
  bool follows_leader = false;  // A node without a leader closes the connection.
  std::set<std::string> channels;
  std::set<std::string> patterns;

  [[nodiscard]] std::size_t subscriptions() const { return channels.size() + patterns.size(); }
  /// In RESP2, a subscriber could not tell a reply from a message.
  [[nodiscard]] bool only_listens() const {
    return subscriptions() > 0 && protocol == wire::Protocol::resp2;
  }
};

/// All sessions by id. A session does not move while its connection lasts.
using Sessions = std::map<u64, Session>;

/// They count from the start, or from the last CONFIG RESETSTAT.
struct Counters {
  u64 connections = 0;
  u64 connections_rejected = 0;
  u64 connections_cut = 0;  // closed by the server: slow, idle, or of unknown outcome
  u64 handshakes_refused = 0;
  u64 logins_refused = 0;
  u64 commands_denied = 0;  // for the lack of a right
  u64 commands = 0;
  u64 errors = 0;
  u64 writes = 0;          // that went to the core
  u64 writes_failed = 0;   // of those: refused by a node, or of unknown outcome
  Histogram read_latency;  // only with listen_metrics
  Histogram write_latency;
  u64 input_bytes = 0;
  u64 output_bytes = 0;
  u64 keyspace_hits = 0;  // reads that found a value
  u64 keyspace_misses = 0;
  Duration longest_turn{};      // of the event loop
  u64 commands_per_second = 0;  // over the last second or so
};

}  // namespace snowflk::real
