#include "real/redis/logins.hpp"

#include <algorithm>
#include <utility>

#include "real/os/log.hpp"

namespace snowflk::real {
namespace {

constexpr Duration kHashPollInterval = milliseconds(5);

}  // namespace

void Logins::submit_login(u64 client, std::string_view host, std::string_view name,
                          std::string_view password) {
  // Truncate to one byte over the limit: this bounds memory, and overlong input still fails.
  const auto [queue, is_new] =
      queues_.try_emplace({std::string{host}, std::string{name.substr(0, kUserNameBytesMax + 1)}});
  queue->second.pending_attempts.push_back(
      {client, std::string{password.substr(0, kPasswordBytesMax + 1)}});
  queue_by_client_.emplace(client, queue);
  if (is_new) new_queues_.push_back(queue);
}

void Logins::forget(u64 client) {
  const auto client_entry = queue_by_client_.extract(client);
  if (!client_entry) return;
  const auto queue = client_entry.mapped();
  std::erase_if(queue->second.pending_attempts,
                [&](const Attempt& it) { return it.client == client; });
  const auto is_same_queue = [&](const auto& entry) { return entry.second == queue; };
  if (queue->second.pending_attempts.empty() && std::erase_if(awaiting_hash_, is_same_queue) > 0) {
    queues_.erase(queue);
  }
}

std::vector<Logins::LoginResult> Logins::poll_results(Instant now) {
  last_poll_ = now;
  if (hash_job_ && hash_job_->is_password_correct.wait_for(std::chrono::seconds{0}) ==
                       std::future_status::ready) {
    HashJob finished_job = std::move(*hash_job_);
    hash_job_.reset();
    end_hash(std::move(finished_job), now);
  }
  while (!hash_job_ && !awaiting_hash_.empty()) {
    const auto next = awaiting_hash_.upper_bound(last_hashed_user_);
    advance(awaiting_hash_.extract(next != awaiting_hash_.end() ? next : awaiting_hash_.begin())
                .mapped(),
            now);
  }
  while (!paused_queues_.empty() && paused_queues_.begin()->first <= now) {
    const auto queue = paused_queues_.extract(paused_queues_.begin()).mapped();
    reject_login(queue->second);
    advance(queue, now);
  }
  for (const auto queue : std::exchange(new_queues_, {})) advance(queue, now);
  return std::exchange(results_, {});
}

Instant Logins::deadline() const {
  if (!new_queues_.empty()) return last_poll_;
  return std::min(hash_job_ ? last_poll_ + kHashPollInterval : kNever,
                  paused_queues_.empty() ? kNever : paused_queues_.begin()->first);
}

/// Processes the queue until an attempt needs a slow hash or a pause.
void Logins::advance(Queues::iterator queue, Instant now) {
  const SharedUser user = users_.find(queue->first.second);
  const auto hash = user ? user->password : std::nullopt;
  const auto cached_digest = hash ? verified_digests_.find(*hash) : verified_digests_.end();
  const bool needs_slow_hash = hash && cached_digest == verified_digests_.end();
  for (Queue& attempts = queue->second; !attempts.pending_attempts.empty();
       complete_login(attempts.current_client, user)) {
    if (needs_slow_hash && hash_job_) {
      awaiting_hash_.emplace(user->name, queue);
      return;
    }
    attempts.current_client = attempts.pending_attempts.front().client;
    attempts.password = std::move(attempts.pending_attempts.front().password);
    attempts.pending_attempts.pop_front();
    const bool is_well_formed = is_valid_password(attempts.password);
    if (needs_slow_hash && is_well_formed) return begin_hash(queue, *hash, now);
    if (!hash || !is_well_formed ||
        !constant_time_equal(hash->login_cache_digest(attempts.password), cached_digest->second)) {
      paused_queues_.emplace(now + kFailedLoginDelay, queue);
      return;
    }
  }
  queues_.erase(queue);
}

void Logins::begin_hash(Queues::iterator queue, const PasswordHash& hash, Instant now) {
  last_hashed_user_ = queue->first.second;
  const std::string& password = queue->second.password;
  const PasswordDigest digest = hash.login_cache_digest(password);
  try {
    hash_job_ =
        HashJob{queue, hash, digest, now,
                std::async(std::launch::async, &PasswordHash::matches_password, hash, password)};
  } catch (const std::system_error& error) {
    log(LogLevel::error, "cannot start a thread to check a password: {}", error.what());
    paused_queues_.emplace(now + kFailedLoginDelay, queue);
  }
}

void Logins::end_hash(HashJob job, Instant now) {
  const SharedUser user = users_.find(job.queue->first.second);
  if (!job.is_password_correct.get() || !user || user->password != job.hash) {
    // Count the pause from the start of hashing, so that timing does not reveal which users exist.
    paused_queues_.emplace(job.started_at + kFailedLoginDelay, job.queue);
    return;
  }
  verified_digests_.emplace(job.hash, job.digest);
  complete_login(job.queue->second.current_client, user);
  advance(job.queue, now);
}

/// Also rejects queued attempts with the same password, so that a connection pool with a stale
/// password counts as one guess.
void Logins::reject_login(Queue& queue) {
  complete_login(queue.current_client, nullptr);
  std::erase_if(queue.pending_attempts, [&](const Attempt& attempt) {
    if (attempt.password != queue.password) return false;
    complete_login(attempt.client, nullptr);
    return true;
  });
}

void Logins::complete_login(u64 client, SharedUser user) {
  queue_by_client_.erase(client);
  results_.push_back({client, std::move(user)});
}

}  // namespace snowflk::real
