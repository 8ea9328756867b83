#include "real/redis/logins.hpp"

#include <algorithm>
#include <utility>

#include "real/os/log.hpp"

namespace snowflk::real {
namespace {

constexpr Duration kHashPollInterval = milliseconds(5);

}  // namespace

void Logins::ask(u64 client, std::string_view host, std::string_view name,
                 std::string_view password) {
  // Truncate to one byte over the limit: this bounds memory, and overlong input still fails.
  const auto [queue, is_new] =
      queues_.try_emplace({std::string{host}, std::string{name.substr(0, kUserNameBytesMax + 1)}});
  queue->second.waiting.push_back({client, std::string{password.substr(0, kPasswordBytesMax + 1)}});
  queue_of_.emplace(client, queue);
  if (is_new) new_.push_back(queue);
}

void Logins::forget(u64 client) {
  const auto known = queue_of_.extract(client);
  if (!known) return;
  const auto queue = known.mapped();
  std::erase_if(queue->second.waiting, [&](const Attempt& it) { return it.client == client; });
  const auto is_it = [&](const auto& entry) { return entry.second == queue; };
  if (queue->second.waiting.empty() && std::erase_if(to_hash_, is_it) > 0) queues_.erase(queue);
}

std::vector<Logins::LoginResult> Logins::settle(Instant now) {
  last_poll_ = now;
  if (hashing_ &&
      hashing_->accepted.wait_for(std::chrono::seconds{0}) == std::future_status::ready) {
    Hashing done = std::move(*hashing_);
    hashing_.reset();
    end_hash(std::move(done), now);
  }
  while (!hashing_ && !to_hash_.empty()) {
    const auto next = to_hash_.upper_bound(hashed_name_);
    advance(to_hash_.extract(next != to_hash_.end() ? next : to_hash_.begin()).mapped(), now);
  }
  while (!paused_.empty() && paused_.begin()->first <= now) {
    const auto queue = paused_.extract(paused_.begin()).mapped();
    refuse(queue->second);
    advance(queue, now);
  }
  for (const auto queue : std::exchange(new_, {})) advance(queue, now);
  return std::exchange(results_, {});
}

Instant Logins::deadline() const {
  if (!new_.empty()) return last_poll_;
  return std::min(hashing_ ? last_poll_ + kHashPollInterval : kNever,
                  paused_.empty() ? kNever : paused_.begin()->first);
}

/// Processes the queue until an attempt needs a slow hash or a pause.
void Logins::advance(Queues::iterator queue, Instant now) {
  const SharedUser user = users_.find(queue->first.second);
  const auto hash = user ? user->password : std::nullopt;
  const auto verified = hash ? verified_digests_.find(*hash) : verified_digests_.end();
  const bool needs_hash = hash && verified == verified_digests_.end();
  for (Queue& line = queue->second; !line.waiting.empty(); answer(line.current, user)) {
    if (needs_hash && hashing_) {
      to_hash_.emplace(user->name, queue);
      return;
    }
    line.current = line.waiting.front().client;
    line.password = std::move(line.waiting.front().password);
    line.waiting.pop_front();
    const bool may_be_right = is_password(line.password);
    if (needs_hash && may_be_right) return begin_hash(queue, *hash, now);
    if (!hash || !may_be_right ||
        !constant_time_equal(hash->quick_digest(line.password), verified->second)) {
      paused_.emplace(now + kPause, queue);
      return;
    }
  }
  queues_.erase(queue);
}

void Logins::begin_hash(Queues::iterator queue, const PasswordHash& hash, Instant now) {
  hashed_name_ = queue->first.second;
  const std::string& password = queue->second.password;
  const PasswordDigest digest = hash.quick_digest(password);
  try {
    hashing_ = Hashing{queue, hash, digest, now,
                       std::async(std::launch::async, &PasswordHash::accepts, hash, password)};
  } catch (const std::system_error& error) {
    log(LogLevel::error, "cannot start a thread to check a password: {}", error.what());
    paused_.emplace(now + kPause, queue);
  }
}

void Logins::end_hash(Hashing hashing, Instant now) {
  const SharedUser user = users_.find(hashing.queue->first.second);
  if (!hashing.accepted.get() || !user || user->password != hashing.hash) {
    // Count the pause from the start of hashing, so that timing does not reveal which users exist.
    paused_.emplace(hashing.started_at + kPause, hashing.queue);
    return;
  }
  verified_digests_.emplace(hashing.hash, hashing.digest);
  answer(hashing.queue->second.current, user);
  advance(hashing.queue, now);
}

/// Also rejects queued attempts with the same password, so that a connection pool with a stale
/// password counts as one guess.
void Logins::refuse(Queue& queue) {
  answer(queue.current, nullptr);
  std::erase_if(queue.waiting, [&](const Attempt& attempt) {
    if (attempt.password != queue.password) return false;
    answer(attempt.client, nullptr);
    return true;
  });
}

void Logins::answer(u64 client, SharedUser user) {
  queue_of_.erase(client);
  results_.push_back({client, std::move(user)});
}

}  // namespace snowflk::real
