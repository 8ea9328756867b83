// Enforces client_memory_max, the limit on the memory of all clients together, in three stages.
//
// - When requests in flight and their replies (buffered or expected) fill half the limit, a request
//   is admitted only if its client stays within a fair share of another quarter. The others wait,
//   smallest first. Clients that have read nothing for a second are disconnected.
// - Input, or replies much longer than predicted, can still fill the whole limit. Then clients
//   without progress for 100 ms are disconnected.
// - At twice the limit, active clients may be disconnected too.
//
// Unauthenticated clients are evicted first, and then the largest.
#include <algorithm>

#include "core/base/assert.hpp"
#include "real/redis/clients.hpp"
#include "real/redis/reply_estimate.hpp"
#include "real/redis/work_estimate.hpp"

namespace snowflk::real {
namespace {

constexpr Duration kMemoryPressureGracePeriod = seconds(1);
constexpr Duration kMemoryFullGracePeriod = milliseconds(100);
constexpr Duration kEvictionInterval = milliseconds(100);
constexpr u64 kHandshakeBytes = 64 << 10;  // OpenSSL's approximate memory use in a handshake
constexpr u64 kShareBytesMin = 2 * Client::kExpectedBytesMin;
constexpr u64 kShareBytesMax = 256 << 10;
constexpr u64 kPredictedBytesMax = 24 << 20;
constexpr u64 kRankStep = 64 << 10;
constexpr u64 kLongReplyBytes = 4 * Client::kExpectedBytesMin;
constexpr u64 kPredictionInterval = 31;  // prime, to avoid aliasing with pipeline patterns
constexpr u64 kPredictionsAfterLongReply = 1 << 16;

u64 unsent_bytes_of(const Client& client) { return client.accounted_memory.unsent; }
u64 buffered_bytes_of(const Client& client) {
  return client.accounted_memory.input + client.accounted_memory.unsent;
}

}  // namespace

/// Predicts the reply size from the stored values, or else from the last reply to the same command.
Clients::Prediction Clients::predict(std::string_view name, Bytes command) {
  if (config_.service().type() == nullptr) {
    if (const auto bytes = estimate_reply(command, target_)) return {.reply_bytes = *bytes};
  }
  u64& last = last_replies_[name];
  return {.reply_bytes = last, .last_reply = &last};
}

/// Predicting looks up every key, so it is only sampled while all replies are short.
Clients::Prediction Clients::predict_if_due(std::string_view name, Bytes command) {
  const bool is_sample = submitted_++ % kPredictionInterval == 0;
  if (!is_sample && submitted_ >= predicts_until_ && !has_memory_pressure()) return {};
  const Prediction predicted = predict(name, command);
  note_reply_size(predicted.reply_bytes);
  if (predicted.last_reply != nullptr && predicted.reply_bytes == 0 && has_memory_pressure()) {
    // Assume a large reply, so that only one such call is admitted until its size is known.
    *predicted.last_reply = Client::kFirstReadBytes;
  }
  return predicted;
}

void Clients::note_reply_size(u64 bytes) {
  if (bytes >= kLongReplyBytes) predicts_until_ = submitted_ + kPredictionsAfterLongReply;
}

u64 Clients::request_bytes(Bytes command, u64& longest_value) const {
  if (config_.service().type() != nullptr) return command.size();
  return command.size() + estimate_work(command, target_, longest_value);
}

/// The memory that a request and its reply will need. Never 0.
u64 Clients::memory_needed_for(const Client& client, const kv::CommandSpec& spec,
                               std::span<const Bytes> args) {
  command_.clear();
  if ((spec.flags & kv::kConnection) != 0) {
    if (client.session.transaction.has_error) return Client::kExpectedBytesMin;
    client.session.transaction.encoder.finish(kv::Op::exec, command_);
  } else if (!config_.service().encode(args, command_)) {
    return Client::kExpectedBytesMin;
  }
  auto [reply_bytes, last_reply] = predict(spec.name, command_);
  if (last_reply != nullptr) {  // The last reply may have been for another client.
    const auto kind = (spec.flags & kv::kReadOnly) != 0 ? RequestKind::read : RequestKind::write;
    reply_bytes = std::min(reply_bytes, client.expected_reply_bytes(kind));
  }
  u64 longest_value = 0;
  return request_bytes(command_, longest_value) + std::max(reply_bytes, Client::kExpectedBytesMin);
}

/// Blocks `client` and returns true if the request would exceed its fair share. REQUIRES:
/// `has_memory_pressure`.
bool Clients::waits_for_memory(Client& client, const kv::CommandSpec& spec,
                               std::span<const Bytes> args) {
  const u64 held = client.unsent() + client.accounted_memory.reserved;
  if (client.memory_needed == 0) {
    client.memory_needed = memory_needed_for(client, spec, args);
    client.rank = rank_base_ + held + client.memory_needed;
  }
  const u64 share = std::clamp<u64>(config_.limits.client_bytes_max / 4 / clients_.size(),
                                    kShareBytesMin, kShareBytesMax);
  if (held + client.memory_needed <= share) return false;
  if (!client.memory_blocked) memory_blocked_.push_back(client.session.id);
  client.memory_blocked = true;
  return true;
}

/// Updates the memory totals with the current usage of `client`.
void Clients::count(Client& client) {
  const kv::Multi& queued = client.session.transaction;
  const bool in_handshake = client.stream.tls() != nullptr && !client.session.has_tls;
  const u64 words = client.stream.input.empty() ? 0 : client.parser.held_bytes();
  const u64 input = client.stream.input.size() + words + (in_handshake ? kHandshakeBytes : 0);
  const RequestMemory waiting = client.in_flight_memory();
  set_memory_use(client, {.input = input + queued.encoder.bytes() + queued.watched_bytes,
                          .unsent = client.unsent(),
                          .reserved = waiting.request_bytes + waiting.reply_bytes,
                          .predicted = waiting.predicted_bytes});
}

void Clients::set_memory_use(Client& client, const MemoryUse& use) {
  const MemoryUse old = std::exchange(client.accounted_memory, use);
  SNOWFLK_ASSERT(memory_.input >= old.input && memory_.unsent >= old.unsent);
  SNOWFLK_ASSERT(memory_.reserved >= old.reserved && memory_.predicted >= old.predicted);
  memory_.input += use.input - old.input;
  memory_.unsent += use.unsent - old.unsent;
  memory_.reserved += use.reserved - old.reserved;
  memory_.predicted += use.predicted - old.predicted;
}

bool Clients::is_half_full() const {
  return memory_.unsent + memory_.reserved >= config_.limits.client_bytes_max / 2;
}

/// Whether new requests are limited to a fair share: half the memory is in use, or many large
/// replies are expected. The latter keeps small reads from queueing behind large ones in the core.
bool Clients::has_memory_pressure() const {
  return is_half_full() || memory_.predicted >= kPredictedBytesMax;
}

bool Clients::is_overfull() const {
  return memory_.input + memory_.unsent >= 2 * config_.limits.client_bytes_max;
}

/// Many replies can arrive between two eviction passes. At twice the memory limit, a long reply is
/// dropped and its client is disconnected.
bool Clients::may_keep_reply(Client& client, u64 bytes) {
  if (is_overfull() && bytes > Client::kExpectedBytesMin) {
    client.end("all clients together use too much memory for its reply (client_memory_max)");
    schedule(client);
  }
  return client.close_reason.empty();
}

void Clients::resume_memory_blocked() {
  if (memory_blocked_.empty() || has_memory_pressure()) return;
  // Serve the blocked clients before those whose replies have just freed the memory.
  std::erase_if(scheduled_,
                [&](u64 id) { return !clients_.contains(id) || clients_.at(id).memory_blocked; });
  std::vector<std::pair<u64, u64>> ranked;
  for (const u64 id : memory_blocked_) {
    const auto found = clients_.find(id);
    if (found == clients_.end()) continue;
    found->second.memory_blocked = false;
    found->second.scheduled = true;
    ranked.emplace_back(found->second.rank, id);
  }
  std::ranges::sort(ranked);
  memory_blocked_.clear();
  for (const auto& [rank, id] : ranked) memory_blocked_.push_back(id);
  scheduled_.insert(scheduled_.begin(), memory_blocked_.begin(), memory_blocked_.end());
  memory_blocked_.clear();
  rank_base_ += kRankStep;
}

void Clients::enforce_memory_limit(Instant now) {
  const u64 max_bytes = config_.limits.client_bytes_max;
  const u64 held = memory_.input + memory_.unsent;
  if (is_overfull()) evict_largest(now, Duration{0}, buffered_bytes_of, max_bytes);
  if (held < max_bytes && !has_memory_pressure()) return;
  if (now >= next_eviction_at_) {
    next_eviction_at_ = now + kEvictionInterval;
    if (held >= max_bytes) {
      evict_largest(now, kMemoryFullGracePeriod, buffered_bytes_of, max_bytes / 4 * 3);
    }
    if (is_half_full()) {
      evict_largest(now, kMemoryPressureGracePeriod, unsent_bytes_of, max_bytes / 4);
    }
  }
  next_check_at_ = std::min(next_check_at_, next_eviction_at_);
}

/// Disconnects clients that have been inactive for `timeout`, largest first, until the total is at
/// most `goal`. Authenticated clients within their fair share of `goal` are kept.
void Clients::evict_largest(Instant now, Duration timeout, u64 (*bytes_of)(const Client&),
                            u64 goal) {
  std::vector<Client*> candidates;
  u64 sum = 0;
  for (auto& [id, client] : clients_) {
    if (!client.close_reason.empty()) continue;
    flush_before_check(client, now);
    sum += bytes_of(client);
    const u64 share = client.is_unauthenticated() ? 0 : goal / clients_.size();
    if (bytes_of(client) <= share || now - client.last_progress < timeout) continue;
    candidates.push_back(&client);
  }
  std::ranges::sort(candidates, [&](const Client* a, const Client* b) {
    if (a->is_unauthenticated() != b->is_unauthenticated()) return a->is_unauthenticated();
    if (bytes_of(*a) != bytes_of(*b)) return bytes_of(*a) > bytes_of(*b);
    return a->session.id < b->session.id;
  });
  for (Client* client : candidates) {
    if (sum <= goal) return;
    sum -= bytes_of(*client);
    client->end(
        "all clients together use too much memory, and it uses the most (client_memory_max)");
    schedule(*client);
  }
}

}  // namespace snowflk::real
