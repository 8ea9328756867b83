// The Redis front end: accepts clients, passes their requests to the core and sends the replies.
//
// No client may harm the node or other clients. Connections, unparsed input, requests in flight and
// buffered replies are all bounded, some per client and some globally. The server stops reading
// from a client that is at a limit. A client that does not read its replies is disconnected, sooner
// under memory pressure. Runs only on the event loop thread.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "core/kv/command_table.hpp"
#include "real/access/secrets.hpp"
#include "real/config/config.hpp"
#include "real/net/listening_port.hpp"
#include "real/net/poller.hpp"
#include "real/net/step_target.hpp"
#include "real/os/log_rate_limiter.hpp"
#include "real/redis/client.hpp"
#include "real/redis/logins.hpp"
#include "real/redis/server_view.hpp"

namespace snowflk::real {

class Clients {
 public:
  /// Starts listening. All arguments must outlive the result.
  static Result<std::unique_ptr<Clients>> start(const Config& config, const Secrets& secrets,
                                                Poller& poller, NodeInputSink& input_sink,
                                                StatusSource& status);

  // ---- Events of the poller -----------------------------------------------------------------
  void on_listener_ready(Instant now);
  void on_ready(const PollEvent& ready, Instant now);
  /// Advances handshakes and logins, and disconnects slow and idle clients.
  void on_timer(Instant now);
  [[nodiscard]] Instant deadline() const;

  // ---- Effects of the core -------------------------------------------------------------------
  void reply(const node::Reply& reply);

  // ---- End of an event loop iteration -------------------------------------------------------
  /// Serves the ready clients round-robin for a few milliseconds: parses requests, steps the core
  /// and sends replies. Returns true if work remains.
  bool process_pending(node::Now now);

  [[nodiscard]] std::string listen_addresses_text() const { return port_.text(); }
  [[nodiscard]] bool is_exposed() const { return port_.is_exposed(); }
  [[nodiscard]] u64 connected() const { return clients_.size(); }
  [[nodiscard]] const Counters& counters() const { return counters_; }
  void record_iteration_time(Duration iteration_time) {
    counters_.longest_iteration = std::max(counters_.longest_iteration, iteration_time);
  }
  /// Call after reloading users and certificates, to update each connection's rights. A connection
  /// whose user, password or CA is gone closes once its requests are answered.
  void on_secrets_reloaded();
  /// Notifies subscribers of a leader change. The arguments are passed to `Sentinel`.
  void update_leader(NodeId leader, std::span<const Member> members, Instant now);
  /// Stops accepting connections and requests. Each connection closes once its requests are
  /// answered.
  void begin_shutdown();
  /// Pauses accepting connections until `end`.
  void delay_requests_until(Instant end) { port_.pause_until(end); }

 private:
  Clients(const Config& config, const Secrets& secrets, Poller& poller, NodeInputSink& input_sink,
          StatusSource& status, ListeningPort port);
  void reject_connection(Fd fd);
  void adopt(Fd fd, Instant now);
  void schedule(Client& client);
  void receive(Client& client, Instant now);

  // ---- Handshakes and logins (clients_access.cpp) -------------------------------------------
  void update_auth_state(Client& client, Instant now);
  void evict_oldest_unauthenticated(std::string_view why, Instant now);
  void poll_authentication(Instant now);
  void run_handshake(Client& client, Instant now);
  void log_refusal(const Client& client, std::string_view why, Instant now);
  bool reject_if_unauthorized(Client& client, const kv::CommandSpec* spec,
                              std::span<const Bytes> args);

  // ---- Requests (clients_requests.cpp) ------------------------------------------------------
  /// Parses and executes the requests of `client` until it reaches a limit.
  void process_requests(Client& client, node::Now now);
  bool next_request(Client& client);
  void handle_request(Client& client, std::span<const Bytes> args, node::Now now);
  void execute_next(Client& client, const kv::CommandSpec& spec, std::span<const Bytes> args,
                    node::Now now);
  void execute_locally(Client& client, const kv::CommandSpec& spec, std::span<const Bytes> args,
                       node::Now now);
  void encode_and_submit(Client& client, RequestKind kind, std::span<const Bytes> args,
                         Instant now);
  void submit(Client& client, RequestKind kind, Bytes command, bool suppress_reply, Instant now);
  void queue_in_transaction(Client& client, const kv::CommandSpec& spec,
                            std::span<const Bytes> args);
  void fail(Client& client, std::string_view error);
  [[nodiscard]] bool has_capacity(const Client& client) const;
  [[nodiscard]] bool may_buffer_large_request(const Client& client) const;
  [[nodiscard]] bool must_block_request(Client& client, const kv::CommandSpec& spec,
                                        std::span<const Bytes> args);
  [[nodiscard]] static bool is_finished(const Client& client);

  // ---- Global client memory limit -----------------------------------------------------------
  struct ReplySizePrediction {
    u64 reply_bytes = 0;
    /// Points into last_reply_sizes_ if the prediction came from there.
    u64* last_reply_size = nullptr;
  };
  ReplySizePrediction predict_reply_size(std::string_view name, Bytes command);
  ReplySizePrediction maybe_predict_reply_size(std::string_view name, Bytes command);
  void record_reply_size(u64 bytes);
  u64 request_bytes(Bytes command, u64& longest_value_bytes) const;
  u64 memory_needed_for(const Client& client, const kv::CommandSpec& spec,
                        std::span<const Bytes> args);
  bool block_if_over_fair_share(Client& client, const kv::CommandSpec& spec,
                                std::span<const Bytes> args);
  void update_command_rate(Instant now);
  void update_memory_use(Client& client);
  void set_memory_use(Client& client, const MemoryUse& usage);
  [[nodiscard]] bool exceeds_half_memory_limit() const;
  [[nodiscard]] bool has_memory_pressure() const;
  [[nodiscard]] bool exceeds_hard_memory_limit() const;
  bool may_keep_reply(Client& client, u64 bytes);
  void resume_memory_blocked();
  void enforce_memory_limit(Instant now);
  void evict_largest(Instant now, Duration timeout, u64 (*bytes_of)(const Client&),
                     u64 target_bytes);

  void record_reply_stats(const Client& client, node::RequestId request);
  void send(Client& client, Instant now);
  void flush_before_slow_client_check(Client& client, Instant now);
  [[nodiscard]] Instant leaderless_disconnect_at() const;
  void update_read_interest(Client& client);
  void close(u64 id, Instant now);

  const Config& config_;
  const Secrets& secrets_;
  Poller& poller_;
  NodeInputSink& input_sink_;
  StatusSource& status_source_;
  Instant started_at_;
  std::string run_id_;
  ListeningPort port_;
  u64 last_client_id_ = 0;
  Sessions sessions_;
  std::map<u64, Client> clients_;
  Sentinel sentinel_{config_};
  /// When clients were last disconnected for lack of a leader.
  Instant last_leaderless_disconnect_{0};
  Logins logins_{secrets_.users};
  std::set<std::pair<Instant, u64>>
      unauthenticated_clients_;       // unauthenticated clients: (since, id)
  std::set<u64> pending_handshakes_;  // clients with TLS handshake input to process
  RateLimitedLog rate_limited_log_;
  Counters counters_;
  Instant rate_sampled_at_{0};
  u64 commands_at_last_sample_ = 0;
  MemoryUse total_memory_;  // total over all clients
  std::vector<u64> memory_blocked_clients_;
  u64 priority_base_ = 0;    // grows over time, so that large requests do not starve
  u64 submitted_count_ = 0;  // requests that have gone to the core
  // Every reply's size is predicted until `submitted_count_` reaches this count.
  u64 predict_every_reply_until_request_ = 0;
  std::map<std::string_view, u64> last_reply_sizes_;  // last reply size, by command name
  /// Clients blocked in WAIT. Their commands are polled again at wait_command_poll_at_.
  std::set<u64> wait_command_clients_;
  Instant wait_command_poll_at_ = kNever;
  Instant next_eviction_at_{0};
  Instant next_client_check_at_ = kNever;
  Instant time_slice_end_{0};
  std::vector<u64> scheduled_clients_;
  std::vector<u64> clients_being_served_;  // the clients being served in this iteration
  std::vector<std::byte> command_;         // scratch: borrowed by the core for one step
  std::vector<std::byte> resp_;            // scratch buffer for encoding a RESP reply
};

}  // namespace snowflk::real
