#include "real/redis/logins.hpp"

#include <algorithm>
#include <utility>

#include "real/os/log.hpp"

namespace snowflk::real {
namespace {

constexpr Duration kHashLookInterval = milliseconds(5);

}  // namespace

void Logins::ask(u64 client, std::string_view host, std::string_view name,
                 std::string_view password) {
  // One byte more than the limit is enough to be wrong.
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
  if (queue->second.waiting.empty() && std::erase(to_hash_, queue) > 0) queues_.erase(queue);
}

std::vector<Logins::Verdict> Logins::settle(Instant now) {
  looked_ = now;
  if (hashing_ &&
      hashing_->accepted.wait_for(std::chrono::seconds{0}) == std::future_status::ready) {
    Hashing done = std::move(*hashing_);
    hashing_.reset();
    end_hash(std::move(done), now);
  }
  while (!hashing_ && !to_hash_.empty()) {
    const auto queue = to_hash_.front();
    to_hash_.pop_front();
    advance(queue, now);
  }
  while (!paused_.empty() && paused_.begin()->first <= now) {
    const auto queue = paused_.extract(paused_.begin()).mapped();
    answer(queue, nullptr);
    advance(queue, now);
  }
  for (const auto queue : std::exchange(new_, {})) advance(queue, now);
  return std::exchange(verdicts_, {});
}

Instant Logins::deadline() const {
  if (!new_.empty()) return looked_;
  return std::min(hashing_ ? looked_ + kHashLookInterval : kNever,
                  paused_.empty() ? kNever : paused_.begin()->first);
}

/// Decides attempts until one must wait.
void Logins::advance(Queues::iterator queue, Instant now) {
  const SharedUser user = users_.find(queue->first.second);
  const auto hash = user ? user->password : std::nullopt;
  const auto proven = hash ? proven_.find(*hash) : proven_.end();
  const bool needs_hash = hash && proven == proven_.end();
  for (auto& waiting = queue->second.waiting; !waiting.empty(); answer(queue, user)) {
    if (needs_hash && hashing_) return to_hash_.push_back(queue);
    Attempt attempt = std::move(waiting.front());
    waiting.pop_front();
    queue->second.current = attempt.client;
    if (needs_hash) return begin_hash(queue, *hash, std::move(attempt.password), now);
    if (!hash || !are_equal(hash->quick_digest(attempt.password), proven->second)) {
      paused_.emplace(now + kPause, queue);
      return;
    }
  }
  queues_.erase(queue);
}

void Logins::begin_hash(Queues::iterator queue, const PasswordHash& hash, std::string password,
                        Instant now) {
  const PasswordDigest digest = hash.quick_digest(password);
  try {
    hashing_ =
        Hashing{queue, hash, digest, now,
                std::async(std::launch::async, &PasswordHash::accepts, hash, std::move(password))};
  } catch (const std::system_error& error) {
    log(LogLevel::error, "cannot start a thread to check a password: {}", error.what());
    paused_.emplace(now + kPause, queue);
  }
}

void Logins::end_hash(Hashing hashing, Instant now) {
  const SharedUser user = users_.find(hashing.queue->first.second);
  if (!hashing.accepted.get() || !user || user->password != hashing.hash) {
    // The pause includes the hash, so that an unknown name takes as long as a known one.
    paused_.emplace(hashing.begun + kPause, hashing.queue);
    return;
  }
  proven_.emplace(hashing.hash, hashing.digest);
  answer(hashing.queue, user);
  advance(hashing.queue, now);
}

void Logins::answer(Queues::iterator queue, SharedUser user) {
  const u64 client = std::exchange(queue->second.current, 0);
  queue_of_.erase(client);
  verdicts_.push_back({client, std::move(user)});
}

}  // namespace snowflk::real
