#include "tools/cli/demo/witness.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "real/os/clock.hpp"

namespace snowflk::host::cli {
namespace {

constexpr Duration kLoadPace = milliseconds(10);
constexpr std::size_t kLoadKeys = 1000;
constexpr std::size_t kBoxKeysMax = 100;
constexpr std::size_t kBuckets = 120;
/// The request timeout before trying another node. An outage this long is reported even if the
/// leader has not changed.
constexpr Duration kWitnessPatience = seconds(1);
/// How long to probe after a fault, and how long an outage is attributed to a new leader.
constexpr Duration kWatchTime = seconds(2);
constexpr Duration kShownCallGap = seconds(1);

WriteLedger::Found found_in(const wire::RespValue& value) {
  return value.kind == wire::RespValue::Kind::null ? WriteLedger::Found{} : value.text;
}

}  // namespace

std::string sentence_of(const Recovered& recovered) {
  std::string text = fmt::format("n{} leads term {}.", recovered.leader.value, recovered.term);
  if (recovered.silence) {
    const i64 time = recovered.silence->value / 1'000'000;
    text =
        fmt::format("n{} leads; for {} {}.", recovered.leader.value,
                    time < 10'000 ? fmt::format("{} ms", time) : fmt::format("{} s", time / 1000),
                    recovered.of_writes ? "no write was acknowledged" : "no node answered");
  }
  if (recovered.checked != 0) {
    text += fmt::format(" {} acknowledged {} read back, {} lost.", recovered.checked,
                        recovered.checked == 1 ? "write" : "writes", recovered.lost);
  }
  if (recovered.changed != 0) {
    text += fmt::format(" {} {} another value than this page wrote.", recovered.changed,
                        recovered.changed == 1 ? "key has" : "keys have");
  }
  return text;
}

Witness::Witness(Recording& recording, bool has_keys, std::function<void(const Recovered&)> tell)
    : recording_(recording),
      has_keys_(has_keys),
      tell_(std::move(tell)),
      ledger_(kLoadKeys),
      buckets_(kBuckets + 1),
      bucket_ends_(real::monotonic_now() + kBucket),
      thread_([this](const std::stop_token& stop) { work(stop); }) {}

// ---- Called from other threads ----------------------------------------------------------------

void Witness::set_load(bool on) {
  const std::lock_guard lock{mutex_};
  if (!load_ && !reads_) answered_ = real::monotonic_now();
  load_ = on;
}

void Witness::watch_out() {
  const std::lock_guard lock{mutex_};
  const Instant now = real::monotonic_now();
  if (!load_ && !reads_) answered_ = now;
  reads_ = has_keys_;
  reads_until_ = now + kWatchTime;
}

void Witness::expect(const std::string& key, const WriteLedger::Found& value) {
  const std::lock_guard lock{mutex_};
  box_.erase(key);
  if (!value) return;
  if (box_.size() == kBoxKeysMax) box_.erase(box_.begin());
  box_[key] = *value;
}

Witness::Status Witness::status() {
  const std::lock_guard lock{mutex_};
  const Instant now = real::monotonic_now();
  turn_buckets(now);
  return {.load = load_,
          .silence = load_ || reads_ ? now - answered_ : Duration{},
          .buckets = {buckets_.begin(), buckets_.end() - 1},
          .recovered = recovered_};
}

void Witness::turn_buckets(Instant now) {
  for (; bucket_ends_ <= now; bucket_ends_ = bucket_ends_ + kBucket) {
    buckets_.pop_front();
    buckets_.push_back(0);
  }
}

// ---- Client thread ----------------------------------------------------------------------------

void Witness::work(const std::stop_token& stop) {
  for (Instant next = real::monotonic_now(); !stop.stop_requested();) {
    next = std::max(next + kLoadPace, real::monotonic_now());
    real::sleep_for(std::max(Duration{}, next - real::monotonic_now()));
    std::unique_lock lock{mutex_};
    const bool writes = load_;
    const bool asks = load_ || reads_;
    lock.unlock();
    // Attribute a reply to a leader only if it was already leader before the request.
    const auto leader = recording_.leader();
    if (asks) {
      if (!connect(leader) || !(writes ? write() : read())) continue;
      note_answer(writes);
    }
    if (!leader || recording_.leader().value_or(NodeView{}).term != leader->term) continue;
    if (leader->term > told_term_ || longest_ >= kWitnessPatience) report(*leader);
  }
}

/// Connects to each new leader, and after a failure to the next node in round-robin order.
bool Witness::connect(const std::optional<NodeView>& leader) {
  std::optional<NodeView> node;
  if (leader && leader->term > followed_term_) {
    followed_term_ = leader->term;
    node = leader;
  } else if (connection_) {
    return true;
  } else {
    const std::vector<NodeView> nodes = recording_.nodes();
    if (nodes.empty()) return false;
    const auto next = std::ranges::upper_bound(nodes, asked_, {}, &NodeView::id);
    node = next == nodes.end() ? nodes.front() : *next;
  }
  asked_ = node->id;
  connection_.reset();
  if (auto made = connect_to_node(*node)) connection_.emplace(std::move(*made));
  return connection_.has_value();
}

NodeAnswer Witness::call(std::span<const std::string_view> words, bool is_shown) {
  if (!connection_) return real::fail("there is no connection");
  NodeAnswer answer =
      is_shown ? recorded_call(recording_, 0, asked_, *connection_, words, kWitnessPatience)
               : connection_->call(words, kWitnessPatience);
  if (outcome_of(answer) != sim::Outcome::ok) connection_.reset();
  return answer;
}

bool Witness::write() {
  const Instant now = real::monotonic_now();
  const bool is_shown = now >= show_at_;
  if (is_shown) show_at_ = now + kShownCallGap;
  const WriteLedger::Write write = ledger_.next();
  const NodeAnswer answer =
      call(std::array<std::string_view, 3>{"GETSET", write.key, write.value}, is_shown);
  const sim::Outcome outcome = outcome_of(answer);
  if (outcome == sim::Outcome::ok) ledger_.acknowledged(write, found_in(*answer));
  if (outcome == sim::Outcome::unknown) ledger_.unknown(write);
  return outcome == sim::Outcome::ok;
}

bool Witness::read() {
  return outcome_of(call(std::array<std::string_view, 2>{"EXISTS", "load:0"}, false)) ==
         sim::Outcome::ok;
}

void Witness::note_answer(bool of_write) {
  const std::lock_guard lock{mutex_};
  const Instant now = real::monotonic_now();
  const Duration silence = now - std::exchange(answered_, now);
  if (silence > longest_ || now > longest_ended_ + kWatchTime) {
    longest_ = silence;
    longest_ended_ = now;
  }
  if (now >= reads_until_) reads_ = false;
  turn_buckets(now);
  if (of_write) buckets_.back() += 1;
}

/// Reads back the acknowledged writes. Returns false if the cluster did not reply.
bool Witness::read_back(Recovered& recovered) {
  const std::vector<std::string> keys = ledger_.keys();
  std::unique_lock lock{mutex_};
  const auto box = box_;
  lock.unlock();
  std::vector<std::string_view> words{"MGET"};
  words.insert(words.end(), keys.begin(), keys.end());
  for (const auto& [key, value] : box) words.emplace_back(key);
  if (words.size() > 1) {
    if (!connect(recording_.leader())) return false;
    const NodeAnswer answer = call(words, false);
    if (!answer || answer->items.size() != words.size() - 1) return false;
    auto item = answer->items.begin();
    for (const std::string& key : keys) ledger_.read_back(key, found_in(*item++));
    lock.lock();
    for (const auto& [key, value] : box) {
      const bool is_there = found_in(*item++) == value;
      const auto now = box_.find(key);
      if (is_there) recovered.checked += 1;
      if (!is_there && now != box_.end() && now->second == value) recovered.changed += 1;
    }
  }
  recovered.checked += ledger_.checked();
  recovered.lost = ledger_.lost();
  return true;
}

void Witness::report(const NodeView& leader) {
  Recovered recovered{.leader = leader.id, .term = leader.term};
  if (real::monotonic_now() <= longest_ended_ + kWatchTime || longest_ >= kWitnessPatience) {
    recovered.silence = longest_;
  }
  if (!read_back(recovered)) return;
  told_term_ = leader.term;
  longest_ = {};
  longest_ended_ = kLongAgo;
  std::unique_lock lock{mutex_};
  recovered.of_writes = load_;
  reads_ = false;
  if (recovered.silence) recovered_ = sentence_of(recovered);
  lock.unlock();
  recording_.announce(sentence_of(recovered));
  if (recovered.silence) tell_(recovered);
}

}  // namespace snowflk::host::cli
