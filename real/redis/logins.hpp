// Verifies passwords without blocking the event loop, and rate-limits guessing.
//
// Attempts are queued per (remote host, user name). After a wrong password the queue pauses, even
// if that client disconnects. Extra connections therefore give no extra guesses, and other queues
// are unaffected. Queued attempts with the same wrong password share one pause.
//
// scrypt runs on a background thread, one hash at a time, round-robin by user name. After a user's
// first successful login, a cached HMAC is compared instead.
#pragma once

#include <deque>
#include <future>
#include <map>
#include <string>
#include <vector>

#include "real/access/users.hpp"

namespace snowflk::real {

class Logins {
 public:
  static constexpr Duration kFailedLoginDelay = milliseconds(250);

  struct LoginResult {
    u64 client = 0;
    SharedUser user;  // null if the login failed
  };

  /// `users` must outlive this object, and may be reloaded.
  explicit Logins(const Users& users) : users_(users) {}

  /// Queues a login attempt. REQUIRES: `client` is not 0 and has no other attempt pending.
  void submit_login(u64 client, std::string_view host, std::string_view name,
                    std::string_view password);
  /// Cancels the queued attempt of a client that has disconnected.
  void forget(u64 client);
  /// Returns the attempts completed since the last call. Their clients may have disconnected.
  std::vector<LoginResult> poll_results(Instant now);
  /// When `poll_results` must next be called.
  [[nodiscard]] Instant deadline() const;

 private:
  struct Attempt {
    u64 client = 0;
    std::string password;
  };
  struct Queue {
    std::deque<Attempt> pending_attempts;
    u64 current_client = 0;  // the client whose password is being hashed, or was wrong
    std::string password;    // the password sent by `current_client`
  };
  using Queues = std::map<std::pair<std::string, std::string>, Queue>;  // by host and name
  struct HashJob {
    Queues::iterator queue;
    PasswordHash hash;
    PasswordDigest digest;
    Instant started_at;
    std::future<bool> is_password_correct;
  };

  void advance(Queues::iterator queue, Instant now);
  void begin_hash(Queues::iterator queue, const PasswordHash& hash, Instant now);
  void end_hash(HashJob job, Instant now);
  void reject_login(Queue& queue);
  void complete_login(u64 client, SharedUser user);

  const Users& users_;
  Queues queues_;
  std::map<u64, Queues::iterator> queue_by_client_;
  // Every queue is in exactly one of `new_queues_`, `awaiting_hash_`, `hash_job_` and
  // `paused_queues_`.
  std::vector<Queues::iterator> new_queues_;
  std::multimap<std::string, Queues::iterator> awaiting_hash_;  // keyed by user name
  std::optional<HashJob> hash_job_;
  std::multimap<Instant, Queues::iterator> paused_queues_;

  std::map<PasswordHash, PasswordDigest> verified_digests_;
  std::string last_hashed_user_;  // the user last hashed, for round-robin order
  std::vector<LoginResult> results_;
  Instant last_poll_{0};
};

}  // namespace snowflk::real
