// Checks passwords without stalling the loop, and slows guessing down.
//
// The attempts of one address at one name form a queue. After a wrong password the queue pauses,
// also if that client has gone. So more connections give no more guesses, and other queues do not
// pause. Waiting attempts with the same wrong password share one pause.
//
// A thread computes the slow hash, one at a time, and the names take turns. Once a user has logged
// in, a quick digest decides.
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
  static constexpr Duration kPause = milliseconds(250);

  struct Verdict {
    u64 client = 0;
    SharedUser user;  // null: refused
  };

  /// `users` outlives the value, and may change.
  explicit Logins(const Users& users) : users_(users) {}

  /// REQUIRES: `client` is not 0, and has no other attempt under way.
  void ask(u64 client, std::string_view host, std::string_view name, std::string_view password);
  /// The client has gone.
  void forget(u64 client);
  /// The attempts that have ended since the last call. A client may have gone meanwhile.
  std::vector<Verdict> settle(Instant now);
  /// When to call settle() at the latest.
  [[nodiscard]] Instant deadline() const;

 private:
  struct Attempt {
    u64 client = 0;
    std::string password;
  };
  struct Queue {
    std::deque<Attempt> waiting;
    u64 current = 0;       // the client whose password is being hashed, or was wrong
    std::string password;  // that password
  };
  using Queues = std::map<std::pair<std::string, std::string>, Queue>;  // by host and name
  struct Hashing {
    Queues::iterator queue;
    PasswordHash hash;
    PasswordDigest digest;
    Instant begun;
    std::future<bool> accepted;
  };

  void advance(Queues::iterator queue, Instant now);
  void begin_hash(Queues::iterator queue, const PasswordHash& hash, Instant now);
  void end_hash(Hashing hashing, Instant now);
  void refuse(Queue& queue);
  void answer(u64 client, SharedUser user);

  const Users& users_;
  Queues queues_;
  std::map<u64, Queues::iterator> queue_of_;  // by client
  // Each queue is in one of these four.
  std::vector<Queues::iterator> new_;
  std::multimap<std::string, Queues::iterator> to_hash_;  // by name
  std::optional<Hashing> hashing_;
  std::multimap<Instant, Queues::iterator> paused_;

  std::map<PasswordHash, PasswordDigest> proven_;
  std::string hashed_name_;  // the last one
  std::vector<Verdict> verdicts_;
  Instant looked_{0};
};

}  // namespace snowflk::real
