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
constexpr u64 kFairShareBytesMin = 2 * Client::kReplyEstimateMin;
constexpr u64 kFairShareBytesMax = 256 << 10;
constexpr u64 kPredictedBytesMax = 24 << 20;
constexpr u64 kPriorityAgingStep = 64 << 10;
constexpr u64 kLongReplyBytes = 4 * Client::kReplyEstimateMin;
constexpr u64 kPredictionInterval = 31;  // prime, to avoid aliasing with pipeline patterns
constexpr u64 kPredictionsAfterLongReply = 1 << 16;

u64 unsent_bytes_of(const Client& client) { return client.accounted_memory.unsent_reply_bytes; }
u64 buffered_bytes_of(const Client& client) {
  return client.accounted_memory.input + client.accounted_memory.unsent_reply_bytes;
}

}  // namespace

/// Predicts the reply size from the stored values, or else from the last reply to the same command.
Clients::ReplySizePrediction Clients::predict_reply_size(std::string_view name, Bytes command) {
  if (config_.service().type() == nullptr) {
    if (const auto bytes = estimate_reply(command, input_sink_)) return {.reply_bytes = *bytes};
  }
  u64& last = last_reply_sizes_[name];
  return {.reply_bytes = last, .last_reply_size = &last};
}

/// Predicting looks up every key, so it is only sampled while all replies are short.
Clients::ReplySizePrediction Clients::maybe_predict_reply_size(std::string_view name,
                                                               Bytes command) {
  const bool is_sampled_request = submitted_count_++ % kPredictionInterval == 0;
  if (!is_sampled_request && submitted_count_ >= predict_every_reply_until_request_ &&
      !has_memory_pressure()) {
    return {};
  }
  const ReplySizePrediction predicted = predict_reply_size(name, command);
  record_reply_size(predicted.reply_bytes);
  if (predicted.last_reply_size != nullptr && predicted.reply_bytes == 0 && has_memory_pressure()) {
    // Assume a large reply, so that only one such call is admitted until its size is known.
    *predicted.last_reply_size = Client::kInitialReadReplyEstimate;
  }
  return predicted;
}

void Clients::record_reply_size(u64 bytes) {
  if (bytes >= kLongReplyBytes) {
    predict_every_reply_until_request_ = submitted_count_ + kPredictionsAfterLongReply;
  }
}

u64 Clients::request_bytes(Bytes command, u64& longest_value_bytes) const {
  if (config_.service().type() != nullptr) return command.size();
  return command.size() + estimate_work(command, input_sink_, longest_value_bytes);
}

/// The memory that a request and its reply will need. Never 0.
u64 Clients::memory_needed_for(const Client& client, const kv::CommandSpec& spec,
                               std::span<const Bytes> args) {
  command_.clear();
  if ((spec.flags & kv::kHandledByServer) != 0) {
    if (client.session.transaction.has_error) return Client::kReplyEstimateMin;
    client.session.transaction.encoder.finish(kv::Op::exec, command_);
  } else if (!config_.service().encode(args, command_)) {
    return Client::kReplyEstimateMin;
  }
  auto [reply_bytes, last_reply_size] = predict_reply_size(spec.name, command_);
  if (last_reply_size != nullptr) {  // The last reply may have been for another client.
    const auto kind = (spec.flags & kv::kReadOnly) != 0 ? RequestKind::read : RequestKind::write;
    reply_bytes = std::min(reply_bytes, client.expected_reply_bytes(kind));
  }
  u64 longest_value_bytes = 0;
  return request_bytes(command_, longest_value_bytes) +
         std::max(reply_bytes, Client::kReplyEstimateMin);
}

/// Blocks `client` and returns true if the request would exceed its fair share. REQUIRES:
/// `has_memory_pressure`.
bool Clients::block_if_over_fair_share(Client& client, const kv::CommandSpec& spec,
                                       std::span<const Bytes> args) {
  const u64 used_bytes = client.unsent_reply_bytes() + client.accounted_memory.reserved;
  if (client.memory_needed_bytes == 0) {
    client.memory_needed_bytes = memory_needed_for(client, spec, args);
    client.memory_priority = priority_base_ + used_bytes + client.memory_needed_bytes;
  }
  const u64 fair_share = std::clamp<u64>(config_.limits.client_bytes_max / 4 / clients_.size(),
                                         kFairShareBytesMin, kFairShareBytesMax);
  if (used_bytes + client.memory_needed_bytes <= fair_share) return false;
  if (!client.memory_blocked) memory_blocked_clients_.push_back(client.session.id);
  client.memory_blocked = true;
  return true;
}

/// Updates the memory totals with the current usage of `client`.
void Clients::update_memory_use(Client& client) {
  const kv::TransactionState& multi = client.session.transaction;
  const bool in_handshake = client.stream.tls() != nullptr && !client.session.has_tls;
  const u64 parser_bytes = client.stream.input.empty() ? 0 : client.parser.argument_heap_bytes();
  const u64 input =
      client.stream.input.size() + parser_bytes + (in_handshake ? kHandshakeBytes : 0);
  const RequestMemory in_flight = client.in_flight_memory();
  set_memory_use(client, {.input = input + multi.encoder.bytes() + multi.watched_bytes,
                          .unsent_reply_bytes = client.unsent_reply_bytes(),
                          .reserved = in_flight.request_bytes + in_flight.reply_bytes,
                          .predicted = in_flight.predicted_bytes});
}

void Clients::set_memory_use(Client& client, const MemoryUse& usage) {
  const MemoryUse old = std::exchange(client.accounted_memory, usage);
  SNOWFLK_ASSERT(total_memory_.input >= old.input &&
                 total_memory_.unsent_reply_bytes >= old.unsent_reply_bytes);
  SNOWFLK_ASSERT(total_memory_.reserved >= old.reserved &&
                 total_memory_.predicted >= old.predicted);
  total_memory_.input += usage.input - old.input;
  total_memory_.unsent_reply_bytes += usage.unsent_reply_bytes - old.unsent_reply_bytes;
  total_memory_.reserved += usage.reserved - old.reserved;
  total_memory_.predicted += usage.predicted - old.predicted;
}

bool Clients::exceeds_half_memory_limit() const {
  return total_memory_.unsent_reply_bytes + total_memory_.reserved >=
         config_.limits.client_bytes_max / 2;
}

/// Whether new requests are limited to a fair share: half the memory is in use, or many large
/// replies are expected. The latter keeps small reads from queueing behind large ones in the core.
bool Clients::has_memory_pressure() const {
  return exceeds_half_memory_limit() || total_memory_.predicted >= kPredictedBytesMax;
}

bool Clients::exceeds_hard_memory_limit() const {
  return total_memory_.input + total_memory_.unsent_reply_bytes >=
         2 * config_.limits.client_bytes_max;
}

/// Many replies can arrive between two eviction passes. At twice the memory limit, a long reply is
/// dropped and its client is disconnected.
bool Clients::may_keep_reply(Client& client, u64 bytes) {
  if (exceeds_hard_memory_limit() && bytes > Client::kReplyEstimateMin) {
    client.end("total client memory is too high to buffer this client's reply (client_memory_max)");
    schedule(client);
  }
  return client.close_reason.empty();
}

void Clients::resume_memory_blocked() {
  if (memory_blocked_clients_.empty() || has_memory_pressure()) return;
  // Serve the blocked clients before those whose replies have just freed the memory.
  std::erase_if(scheduled_clients_,
                [&](u64 id) { return !clients_.contains(id) || clients_.at(id).memory_blocked; });
  std::vector<std::pair<u64, u64>> by_priority;
  for (const u64 id : memory_blocked_clients_) {
    const auto found = clients_.find(id);
    if (found == clients_.end()) continue;
    found->second.memory_blocked = false;
    found->second.is_scheduled = true;
    by_priority.emplace_back(found->second.memory_priority, id);
  }
  std::ranges::sort(by_priority);
  memory_blocked_clients_.clear();
  for (const auto& [memory_priority, id] : by_priority) memory_blocked_clients_.push_back(id);
  scheduled_clients_.insert(scheduled_clients_.begin(), memory_blocked_clients_.begin(),
                            memory_blocked_clients_.end());
  memory_blocked_clients_.clear();
  priority_base_ += kPriorityAgingStep;
}

void Clients::enforce_memory_limit(Instant now) {
  const u64 max_bytes = config_.limits.client_bytes_max;
  const u64 used_bytes = total_memory_.input + total_memory_.unsent_reply_bytes;
  if (exceeds_hard_memory_limit()) evict_largest(now, Duration{0}, buffered_bytes_of, max_bytes);
  if (used_bytes < max_bytes && !has_memory_pressure()) return;
  if (now >= next_eviction_at_) {
    next_eviction_at_ = now + kEvictionInterval;
    if (used_bytes >= max_bytes) {
      evict_largest(now, kMemoryFullGracePeriod, buffered_bytes_of, max_bytes / 4 * 3);
    }
    if (exceeds_half_memory_limit()) {
      evict_largest(now, kMemoryPressureGracePeriod, unsent_bytes_of, max_bytes / 4);
    }
  }
  next_client_check_at_ = std::min(next_client_check_at_, next_eviction_at_);
}

/// Disconnects clients that have been inactive for `timeout`, largest first, until the total is at
/// most `target_bytes`. Authenticated clients within their fair share of `target_bytes` are kept.
void Clients::evict_largest(Instant now, Duration timeout, u64 (*bytes_of)(const Client&),
                            u64 target_bytes) {
  std::vector<Client*> candidates;
  u64 total_bytes = 0;
  for (auto& [id, client] : clients_) {
    if (!client.close_reason.empty()) continue;
    flush_before_slow_client_check(client, now);
    total_bytes += bytes_of(client);
    const u64 fair_share = client.is_unauthenticated() ? 0 : target_bytes / clients_.size();
    if (bytes_of(client) <= fair_share || now - client.last_progress < timeout) continue;
    candidates.push_back(&client);
  }
  std::ranges::sort(candidates, [&](const Client* a, const Client* b) {
    if (a->is_unauthenticated() != b->is_unauthenticated()) return a->is_unauthenticated();
    if (bytes_of(*a) != bytes_of(*b)) return bytes_of(*a) > bytes_of(*b);
    return a->session.id < b->session.id;
  });
  for (Client* client : candidates) {
    if (total_bytes <= target_bytes) return;
    total_bytes -= bytes_of(*client);
    client->end(
        "total client memory is too high, and this client uses the most (client_memory_max)");
    schedule(*client);
  }
}

}  // namespace snowflk::real
