// Client authentication: the TLS handshake and the login.
//
// Until both are done, a connection is subject to login_timeout, has small buffers, and is evicted
// first when connections or memory run short.
#include "real/os/clock.hpp"
#include "real/os/log.hpp"
#include "real/redis/clients.hpp"
#include "real/redis/permissions.hpp"

namespace snowflk::real {
namespace {

/// Handshake budget per loop iteration. Each takes about 1 ms, so a burst could otherwise starve
/// Raft.
constexpr Duration kHandshakeTimeBudget = milliseconds(1);

}  // namespace

/// Updates whether `client` is tracked as unauthenticated.
void Clients::update_auth_state(Client& client, Instant now) {
  const bool lacks_tls = requires_tls(config_.tls_clients) && !client.session.has_tls;
  const bool is_unauthenticated = !client.session.user || lacks_tls ||
                                  (client.stream.tls() != nullptr && !client.session.has_tls);
  if (is_unauthenticated == client.is_unauthenticated()) return;
  unauthenticated_clients_.erase({client.unauthenticated_since, client.session.id});
  client.unauthenticated_since = is_unauthenticated ? now : kNever;
  if (is_unauthenticated) unauthenticated_clients_.emplace(now, client.session.id);
}

void Clients::evict_oldest_unauthenticated(std::string_view why, Instant now) {
  const u64 id = unauthenticated_clients_.begin()->second;
  Client& client = clients_.at(id);
  if (client.awaits_login) {
    // LOADING is the only error after which redis-py tries the next Sentinel.
    fail(client, "LOADING too many logins are pending");
    send(client, now);
    client.end("the client's login timed out in the queue");
  }
  client.end(why);
  close(id, now);
}

void Clients::poll_authentication(Instant now) {
  for (Logins::LoginResult& login_result : logins_.poll_results(now)) {
    const auto found = clients_.find(login_result.client);
    if (!login_result.user) counters_.logins_refused += 1;
    if (found == clients_.end()) continue;
    Client& client = found->second;
    // The name is not logged: people type their password there by mistake.
    if (!login_result.user) log_refusal(client, "the user name or password is wrong", now);
    client.awaits_login = false;
    client.login_result = std::move(login_result.user);
    schedule(client);
  }
  while (!unauthenticated_clients_.empty() &&
         now - unauthenticated_clients_.begin()->first >= config_.limits.login_timeout) {
    evict_oldest_unauthenticated(
        "the client did not finish its handshake and login in time (login_timeout)", now);
  }
  if (pending_handshakes_.empty()) return;
  const Instant end = monotonic_now() + kHandshakeTimeBudget;
  for (bool first = true; !pending_handshakes_.empty() && (first || monotonic_now() < end);
       first = false) {
    run_handshake(clients_.at(pending_handshakes_.extract(pending_handshakes_.begin()).value()),
                  now);
  }
}

void Clients::run_handshake(Client& client, Instant now) {
  client.awaits_handshake = false;
  receive(client, now);
  const TlsSession* const tls = client.stream.tls();
  client.session.has_tls = tls != nullptr && tls->is_established();
  std::string why = tls != nullptr ? tls->failure() : "";
  if (client.stream.is_plaintext() && requires_tls(config_.tls_clients)) {
    why = "the client does not use TLS";
    fail(client, kTlsRequiredText);
  }
  if (client.stream.has_untrusted_ca()) why = kUntrustedCaText;
  if (why.empty()) return update_auth_state(client, now);
  client.is_draining = true;
  counters_.handshakes_refused += 1;
  log_refusal(client, why, now);
}

void Clients::log_refusal(const Client& client, std::string_view why, Instant now) {
  const std::string message =
      fmt::format("the client at {} is refused: {}", client.session.address, why);
  rate_limited_log_.log(LogLevel::warn, now, why, message);
}

/// If the client may not run this command, replies with an error and returns true. `spec` is null
/// for an unknown command.
bool Clients::reject_if_unauthorized(Client& client, const kv::CommandSpec* spec,
                                     std::span<const Bytes> args) {
  const User* const user = client.session.user.get();
  const auto error = spec != nullptr ? permission_error(user, *spec, args) : std::nullopt;
  if (!error) return false;
  if (user != nullptr) counters_.commands_denied += 1;
  fail(client, *error);
  return true;
}

void Clients::on_secrets_reloaded() {
  const auto reloaded_user = [&](const SharedUser& user) {
    const SharedUser next = user ? secrets_.users.find(user->name) : nullptr;
    return next && next->password == user->password ? next : nullptr;
  };
  for (auto& [id, client] : clients_) {
    if (client.login_result) client.login_result = reloaded_user(*client.login_result);
    const bool had_user = client.session.user != nullptr;
    client.session.user = reloaded_user(client.session.user);
    if ((had_user && !client.session.user) || client.stream.has_untrusted_ca()) {
      client.is_draining = true;
      schedule(client);
    }
  }
}

}  // namespace snowflk::real
