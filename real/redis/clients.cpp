#include "real/redis/clients.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/machine/error_codes.hpp"
#include "core/machine/reply.hpp"
#include "real/os/clock.hpp"
#include "real/os/log.hpp"
#include "real/redis/subscriptions.hpp"
#include "real/redis/transactions.hpp"

namespace snowflk::real {
namespace {

constexpr u32 kClientInFlightMax = 256;              // requests in flight per client
constexpr u64 kClientInFlightBytesMax = 4 << 20;     // bytes in flight per client (soft limit)
constexpr std::size_t kReadAheadBytes = 256 << 10;   // input buffered for a blocked client
constexpr u64 kClientReplyBudgetBytes = 1 << 20;     // buffered plus expected replies per client
constexpr u64 kUnauthenticatedReplyBytes = 1 << 10;  // reply limit before login
constexpr int kAcceptsPerIteration = 64;
constexpr Duration kClientPassBudget = milliseconds(5);     // time budget per pass over the clients
constexpr Duration kClientRoundBudget = milliseconds(100);  // divided equally among busy clients
constexpr Duration kClientCheckInterval = milliseconds(100);
constexpr Duration kBacklogGracePeriod = seconds(1);

/// Returns 40 random hex digits.
std::string random_id() {
  return fmt::format("{:016x}{:016x}{:08x}", entropy(), entropy(), entropy() >> 32);
}

}  // namespace

Clients::Clients(const Config& config, const Secrets& secrets, Poller& poller,
                 NodeInputSink& input_sink, StatusSource& status, ListeningPort port)
    : config_(config),
      secrets_(secrets),
      poller_(poller),
      input_sink_(input_sink),
      status_source_(status),
      started_at_(monotonic_now()),
      run_id_(random_id()),
      port_(std::move(port)) {
  if (config.limits.client_idle_timeout > Duration{0}) {
    next_client_check_at_ = started_at_ + kClientCheckInterval;
  }
}

Result<std::unique_ptr<Clients>> Clients::start(const Config& config, const Secrets& secrets,
                                                Poller& poller, NodeInputSink& input_sink,
                                                StatusSource& status) {
  auto port = ListeningPort::start(config.listen_clients, Source::client_listener, poller);
  if (!port) return std::unexpected{port.error()};
  return std::unique_ptr<Clients>{
      new Clients{config, secrets, poller, input_sink, status, std::move(*port)}};
}

void Clients::begin_shutdown() {
  port_.close();
  for (auto& [id, client] : clients_) {
    client.is_draining = true;
    schedule(client);
  }
}

Instant Clients::leaderless_disconnect_at() const {
  return std::max(sentinel_.leaderless_deadline(),
                  last_leaderless_disconnect_ + kClientCheckInterval);
}

void Clients::update_leader(NodeId leader, std::span<const Member> members, Instant now) {
  const std::vector<Notification> notifications = sentinel_.update(leader, members, now);
  const bool should_disconnect = now >= leaderless_disconnect_at();
  if (notifications.empty() && !should_disconnect) return;
  if (should_disconnect) last_leaderless_disconnect_ = now;
  for (auto& [id, client] : clients_) {
    if (!client.session.close_if_leaderless || client.is_draining) continue;
    resp_.clear();
    for (const Notification& notification : notifications) {
      append_messages(client.session, notification, resp_);
    }
    client.enqueue_local_reply(resp_, false);
    client.is_draining = should_disconnect;
    schedule(client);
  }
}

// ---- Accepting and closing -------------------------------------------------------------------

void Clients::on_listener_ready(Instant now) {
  for (int accepted = 0; accepted < kAcceptsPerIteration; ++accepted) {
    auto fd = port_.accept(now);
    if (!fd) return;
    if (clients_.size() >= config_.limits.connections_max && !unauthenticated_clients_.empty()) {
      evict_oldest_unauthenticated("the client has not logged in, and all connections are in use",
                                   now);
    }
    if (clients_.size() >= config_.limits.connections_max) {
      reject_connection(std::move(*fd));
    } else {
      adopt(std::move(*fd), now);
    }
  }
}

void Clients::reject_connection(Fd fd) {
  counters_.connections_rejected += 1;
  constexpr std::string_view kMaxClientsError = "-ERR max number of clients reached\r\n";
  // Best effort: a new socket's send buffer normally has space for this line.
  [[maybe_unused]] const auto sent =
      ::send(fd.get(), kMaxClientsError.data(), kMaxClientsError.size(), MSG_NOSIGNAL);
}

void Clients::adopt(Fd fd, Instant now) {
  const u64 id = ++last_client_id_;
  const int number = fd.get();
  enable_tcp_keepalive(number);
  auto stream =
      Stream::adopt(std::move(fd), poller_, {.source = Source::client, .number = id}, false);
  if (!stream) {
    rate_limited_log_.log(LogLevel::warn, now, "adopt",
                          "dropped a client connection: " + stream.error().text);
    return;
  }
  counters_.connections += 1;
  Session& session = sessions_[id];
  session.id = id;
  session.address = remote_address_text(number);
  session.local_address = local_address_text(number);
  session.fd = number;
  session.since = now;
  session.last_active = now;
  session.user = secrets_.users.anonymous();
  if (config_.tls_clients != TlsMode::off) {
    stream->accept_tls(*secrets_.tls, config_.tls_clients == TlsMode::mutual);
  }
  update_auth_state(clients_.try_emplace(id, session, std::move(*stream), now).first->second, now);
}

void Clients::close(u64 id, Instant now) {
  const auto found = clients_.find(id);
  Client& client = found->second;
  const bool has_requests_in_flight = client.in_flight > 0;
  if (!client.close_reason.empty()) counters_.connections_evicted += 1;
  if (client.close_reason.empty()) {
    client.stream.send_close_notify();
  } else if (client.is_unauthenticated()) {
    log_refusal(client, client.close_reason, now);
  } else {
    rate_limited_log_.log(LogLevel::info, now, client.close_reason,
                          fmt::format("client {} ({}) is disconnected: {}", id,
                                      client.session.address, client.close_reason));
  }
  set_memory_use(client, {});
  unauthenticated_clients_.erase({client.unauthenticated_since, id});
  pending_handshakes_.erase(id);
  wait_command_clients_.erase(id);
  logins_.forget(id);
  clients_.erase(found);
  sessions_.erase(id);
  if (has_requests_in_flight) input_sink_.step(node::ClientGone{.client = node::ClientId{id}});
}

void Clients::schedule(Client& client) {
  if (client.is_scheduled) return;
  client.is_scheduled = true;
  scheduled_clients_.push_back(client.session.id);
}

// ---- Bytes in --------------------------------------------------------------------------------

void Clients::on_ready(const PollEvent& ready, Instant now) {
  const auto found = clients_.find(ready.token.number);
  if (found == clients_.end()) return;
  Client& client = found->second;
  schedule(client);
  if (ready.broken) {
    client.is_draining = true;
    client.input_ended = true;
    client.stream.input.consume(client.stream.input.size());
    client.stream.output.consume(client.stream.output.size());
    client.broken = true;
    return;
  }
  if (!ready.readable || client.is_draining || client.input_ended) return;
  if (exceeds_hard_memory_limit()) return;  // Free memory in this iteration, and read in the next.
  if (!client.stream.is_handshaking()) return receive(client, now);
  client.awaits_handshake = true;
  pending_handshakes_.insert(client.session.id);
}

void Clients::receive(Client& client, Instant now) {
  schedule(client);
  const u64 bytes_before = client.stream.received();
  const std::size_t max_bytes =
      may_buffer_large_request(client) ? config_.limits.query_bytes_max : kReadAheadBytes;
  if (client.stream.receive(max_bytes) == Stream::StreamState::closed) client.input_ended = true;
  counters_.input_bytes += client.stream.received() - bytes_before;
  client.session.last_active = now;
  update_memory_use(client);
}

/// Whether `client` may buffer up to query_buffer_max: it is authenticated and not blocked, so its
/// input is one incomplete request.
bool Clients::may_buffer_large_request(const Client& client) const {
  return !client.blocked && !client.is_throttled && has_capacity(client) &&
         !client.is_unauthenticated();
}

/// Whether `client` may begin another request.
bool Clients::has_capacity(const Client& client) const {
  const RequestMemory in_flight = client.in_flight_memory();
  return client.in_flight < kClientInFlightMax &&
         in_flight.request_bytes < kClientInFlightBytesMax &&
         client.unsent_reply_bytes() + in_flight.reply_bytes <
             (client.session.user ? kClientReplyBudgetBytes : kUnauthenticatedReplyBytes);
}

// ---- Replies ---------------------------------------------------------------------------------

void Clients::reply(const node::Reply& reply) {
  const auto found = clients_.find(reply.client.value);
  if (found == clients_.end() || !found->second.is_pending(reply.request)) return;
  Client& client = found->second;
  record_reply_size(reply.reply.size());
  if (!may_keep_reply(client, reply.reply.size())) return;
  resp_.clear();
  const bool written = machine::write_resp(reply.reply, client.session.protocol, resp_);
  SNOWFLK_ASSERT(written);  // The core has validated each reply, also those from peers.
  if (!client.session.transaction.pending_watch_keys.empty() &&
      on_watch_reply(client.session, reply.reply)) {
    resp_.clear();
    wire::append_simple(resp_, "OK");
  }
  record_reply_stats(client, reply.request);
  client.in_flight -= 1;
  client.answer(reply.request, resp_);
  update_memory_use(client);
  schedule(client);
}

/// Updates the statistics for the reply in resp_.
void Clients::record_reply_stats(const Client& client, node::RequestId request) {
  const bool is_read = client.in_flight_kind == RequestKind::read;
  const char first = resp_.empty() ? '-' : static_cast<char>(resp_[0]);
  if (first == '-') counters_.errors += 1;
  if (is_read && (first == '$' || first == '_')) {
    const bool is_nil = first == '_' || static_cast<char>(resp_[1]) == '-';
    (is_nil ? counters_.keyspace_misses : counters_.keyspace_hits) += 1;
  }
  if (!config_.listen_metrics.is_set()) return;
  (is_read ? counters_.read_latency : counters_.write_latency)
      .add(monotonic_now() - client.started_at(request));
  if (!is_read && as_text(resp_).starts_with('-') &&
      machine::error_kind_from_text(as_text(resp_).substr(1)) != machine::ErrorKind::command) {
    counters_.writes_failed += 1;
  }
}

void Clients::send(Client& client, Instant now) {
  if (client.broken) return;
  const u64 bytes_before = client.stream.sent();
  if (client.stream.flush() == Stream::StreamState::closed) client.broken = true;
  counters_.output_bytes += client.stream.sent() - bytes_before;
  if (client.stream.sent() != bytes_before) client.last_progress = now;
  if (client.stream.output.empty()) {
    client.stalled_since = kNever;
  } else if (client.stalled_since == kNever || client.stream.sent() != bytes_before) {
    client.stalled_since = now;
    next_client_check_at_ = std::min(next_client_check_at_, now + kClientCheckInterval);
  }
}

/// Flushes before a slow-client check, so that a client is not blamed for the server's own delay.
void Clients::flush_before_slow_client_check(Client& client, Instant now) {
  if (!client.is_scheduled) return;
  send(client, now);
  update_memory_use(client);
}

/// Polls `client` for input only while it has capacity for more requests.
void Clients::update_read_interest(Client& client) {
  const bool is_input_buffer_full = client.stream.input.size() >= kReadAheadBytes;
  const bool pause_reading = is_input_buffer_full && !may_buffer_large_request(client);
  client.stream.set_read_enabled(!client.is_draining && !client.input_ended && !pause_reading &&
                                 !client.awaits_handshake);
}

/// Whether `client` sends no more requests and has all its replies.
bool Clients::is_finished(const Client& client) {
  const bool input_exhausted = client.input_ended && !client.blocked && !client.is_throttled;
  if (!client.is_draining && !input_exhausted) return false;
  return client.unanswered_count() == 0 && client.stream.output.empty();
}

bool Clients::process_pending(node::Now now) {
  resume_memory_blocked();
  clients_being_served_.swap(scheduled_clients_);
  scheduled_clients_.clear();
  const Instant end = monotonic_now() + kClientPassBudget;
  for (auto next = clients_being_served_.begin(); next != clients_being_served_.end(); ++next) {
    const Instant started_at = monotonic_now();
    time_slice_end_ =
        std::min(end, started_at + kClientRoundBudget / std::ssize(clients_being_served_));
    if (next != clients_being_served_.begin() && started_at >= end) {
      // Unserved clients go first in the next call.
      scheduled_clients_.insert(scheduled_clients_.begin(), next, clients_being_served_.end());
      break;
    }
    const u64 id = *next;
    const auto found = clients_.find(id);
    if (found == clients_.end()) continue;
    Client& client = found->second;
    client.is_scheduled = false;
    process_requests(client, now);
    send(client, now.monotonic);
    client.stream.input.shrink_if_empty();
    update_memory_use(client);
    if (client.broken || !client.close_reason.empty() || is_finished(client)) {
      close(id, now.monotonic);
      continue;
    }
    update_read_interest(client);
    // Reschedule a throttled client that has capacity again.
    if (client.is_throttled && has_capacity(client)) schedule(client);
  }
  update_command_rate(now.monotonic);
  enforce_memory_limit(now.monotonic);
  resume_memory_blocked();
  return !scheduled_clients_.empty();
}

void Clients::update_command_rate(Instant now) {
  constexpr i64 kSecond = 1'000'000'000;
  const i64 elapsed_ns = (now - rate_sampled_at_).value;
  if (elapsed_ns < kSecond) return;
  // CONFIG RESETSTAT may have set the counter back.
  const u64 commands_executed =
      counters_.commands - std::min(counters_.commands, commands_at_last_sample_);
  counters_.commands_per_second =
      commands_executed * 1000 / static_cast<u64>(elapsed_ns / 1'000'000);
  rate_sampled_at_ = now;
  commands_at_last_sample_ = counters_.commands;
}

Instant Clients::deadline() const {
  if (!pending_handshakes_.empty()) return started_at_;
  const Instant login_deadline =
      unauthenticated_clients_.empty()
          ? kNever
          : unauthenticated_clients_.begin()->first + config_.limits.login_timeout;
  return std::min({next_client_check_at_, wait_command_poll_at_, port_.deadline(),
                   logins_.deadline(), login_deadline, leaderless_disconnect_at()});
}

void Clients::on_timer(Instant now) {
  port_.on_timer(now);
  poll_authentication(now);
  if (now >= wait_command_poll_at_) {
    wait_command_poll_at_ = kNever;
    for (const u64 id : std::exchange(wait_command_clients_, {})) schedule(clients_.at(id));
  }
  if (now < next_client_check_at_) return;
  const Duration idle_max = config_.limits.client_idle_timeout;
  next_client_check_at_ = idle_max > Duration{0} ? now + kClientCheckInterval : kNever;
  for (auto& [id, client] : clients_) {
    flush_before_slow_client_check(client, now);
    if (client.stalled_since != kNever) {
      next_client_check_at_ = now + kClientCheckInterval;
      // A large backlog alone is fine. Disconnect only clients that have stopped reading.
      if (client.unsent_reply_bytes() > config_.limits.backlog_bytes_max &&
          now - client.last_progress >= kBacklogGracePeriod) {
        client.end("the client has too many unread replies (reply_backlog_max)");
      }
      if (now - client.stalled_since >= config_.limits.slow_client_timeout) {
        client.end("the client does not read its replies (slow_client_timeout)");
      }
    }
    const bool idle = client.unanswered_count() == 0 && client.session.subscriptions() == 0 &&
                      !client.session.awaited_replicas &&
                      now - client.session.last_active >= idle_max;
    if (idle_max > Duration{0} && idle) {
      client.end("the client has sent nothing for too long (client_idle_timeout)");
    }
    if (!client.close_reason.empty()) schedule(client);
  }
}

}  // namespace snowflk::real
