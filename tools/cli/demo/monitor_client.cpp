#include "tools/cli/demo/monitor_client.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "real/os/clock.hpp"

namespace snowflk::host::cli {
namespace {

constexpr Duration kLoadInterval = milliseconds(10);
constexpr std::size_t kLoadKeys = 1000;
constexpr std::size_t kPanelKeysMax = 100;
constexpr std::size_t kThroughputBucketCount = 120;
/// The request timeout before trying another node. An outage this long is reported even if the
/// leader has not changed.
constexpr Duration kMonitorTimeout = seconds(1);
/// How long to probe after a fault, and how long an outage is attributed to a new leader.
constexpr Duration kOutageWindow = seconds(2);
constexpr Duration kRecordedCallInterval = seconds(1);

WriteTracker::StoredValue stored_value_of(const wire::RespValue& value) {
  return value.kind == wire::RespValue::Kind::null ? WriteTracker::StoredValue{} : value.text;
}

}  // namespace

std::string describe_failover(const FailoverSummary& failover) {
  std::string text = fmt::format("n{} leads term {}.", failover.leader.value, failover.term);
  if (failover.outage) {
    const i64 time = failover.outage->value / 1'000'000;
    text =
        fmt::format("n{} leads; for {} {}.", failover.leader.value,
                    time < 10'000 ? fmt::format("{} ms", time) : fmt::format("{} s", time / 1000),
                    failover.measured_writes ? "no write was acknowledged" : "no node answered");
  }
  if (failover.checked != 0) {
    text += fmt::format(" {} acknowledged {} read back, {} lost.", failover.checked,
                        failover.checked == 1 ? "write" : "writes", failover.lost);
  }
  if (failover.changed_keys != 0) {
    text +=
        fmt::format(" {} {} a value that differs from what this page wrote.", failover.changed_keys,
                    failover.changed_keys == 1 ? "key has" : "keys have");
  }
  return text;
}

MonitorClient::MonitorClient(ClusterRecorder& recorder, bool is_key_value_store,
                             std::function<void(const FailoverSummary&)> on_recovery)
    : recorder_(recorder),
      is_key_value_store_(is_key_value_store),
      on_recovery_(std::move(on_recovery)),
      tracker_(kLoadKeys),
      buckets_(kThroughputBucketCount + 1),
      bucket_end_(real::monotonic_now() + kBucketWidth),
      thread_([this](const std::stop_token& stop) { run_loop(stop); }) {}

// ---- Called from other threads ----------------------------------------------------------------

void MonitorClient::set_load(bool on) {
  const std::lock_guard lock{mutex_};
  if (!is_load_enabled_ && !probing_) last_reply_at_ = real::monotonic_now();
  is_load_enabled_ = on;
}

void MonitorClient::expect_outage() {
  const std::lock_guard lock{mutex_};
  const Instant now = real::monotonic_now();
  if (!is_load_enabled_ && !probing_) last_reply_at_ = now;
  probing_ = is_key_value_store_;
  probe_until_ = now + kOutageWindow;
}

void MonitorClient::expect_value(const std::string& key, const WriteTracker::StoredValue& value) {
  const std::lock_guard lock{mutex_};
  panel_writes_.erase(key);
  if (!value) return;
  if (panel_writes_.size() == kPanelKeysMax) panel_writes_.erase(panel_writes_.begin());
  panel_writes_[key] = *value;
}

MonitorClient::Status MonitorClient::status() {
  const std::lock_guard lock{mutex_};
  const Instant now = real::monotonic_now();
  rotate_buckets(now);
  return {.load = is_load_enabled_,
          .outage = is_load_enabled_ || probing_ ? now - last_reply_at_ : Duration{},
          .buckets = {buckets_.begin(), buckets_.end() - 1},
          .failover = last_failover_text_};
}

void MonitorClient::rotate_buckets(Instant now) {
  for (; bucket_end_ <= now; bucket_end_ = bucket_end_ + kBucketWidth) {
    buckets_.pop_front();
    buckets_.push_back(0);
  }
}

// ---- Client thread ----------------------------------------------------------------------------

void MonitorClient::run_loop(const std::stop_token& stop) {
  for (Instant next = real::monotonic_now(); !stop.stop_requested();) {
    next = std::max(next + kLoadInterval, real::monotonic_now());
    real::sleep_for(std::max(Duration{}, next - real::monotonic_now()));
    std::unique_lock lock{mutex_};
    const bool load_enabled = is_load_enabled_;
    const bool is_active = is_load_enabled_ || probing_;
    lock.unlock();
    // Attribute a reply to a leader only if it was already leader before the request.
    const auto leader = recorder_.leader();
    if (is_active) {
      if (!connect(leader) || !(load_enabled ? write() : read())) continue;
      record_reply(load_enabled);
    }
    if (!leader || recorder_.leader().value_or(NodeView{}).term != leader->term) continue;
    if (leader->term > reported_term_ || longest_outage_ >= kMonitorTimeout) {
      report_failover(*leader);
    }
  }
}

/// Connects to each new leader, and after a failure to the next node in round-robin order.
bool MonitorClient::connect(const std::optional<NodeView>& leader) {
  std::optional<NodeView> node;
  if (leader && leader->term > last_tried_leader_term_) {
    last_tried_leader_term_ = leader->term;
    node = leader;
  } else if (connection_) {
    return true;
  } else {
    const std::vector<NodeView> nodes = recorder_.nodes();
    if (nodes.empty()) return false;
    const auto next = std::ranges::upper_bound(nodes, connected_node_, {}, &NodeView::id);
    node = next == nodes.end() ? nodes.front() : *next;
  }
  connected_node_ = node->id;
  connection_.reset();
  if (auto connected = connect_to_node(*node)) connection_.emplace(std::move(*connected));
  return connection_.has_value();
}

NodeReplyResult MonitorClient::call(std::span<const std::string_view> words, bool should_record) {
  if (!connection_) return real::fail("there is no connection");
  NodeReplyResult answer = should_record ? recorded_call(recorder_, 0, connected_node_,
                                                         *connection_, words, kMonitorTimeout)
                                         : connection_->call(words, kMonitorTimeout);
  if (outcome_of(answer) != sim::Outcome::ok) connection_.reset();
  return answer;
}

bool MonitorClient::write() {
  const Instant now = real::monotonic_now();
  const bool should_record = now >= next_recorded_at_;
  if (should_record) next_recorded_at_ = now + kRecordedCallInterval;
  const WriteTracker::Write write = tracker_.next();
  const NodeReplyResult answer =
      call(std::array<std::string_view, 3>{"GETSET", write.key, write.value}, should_record);
  const sim::Outcome outcome = outcome_of(answer);
  if (outcome == sim::Outcome::ok) tracker_.record_acknowledged(write, stored_value_of(*answer));
  if (outcome == sim::Outcome::unknown) tracker_.unknown(write);
  return outcome == sim::Outcome::ok;
}

bool MonitorClient::read() {
  return outcome_of(call(std::array<std::string_view, 2>{"EXISTS", "load:0"}, false)) ==
         sim::Outcome::ok;
}

void MonitorClient::record_reply(bool is_write) {
  const std::lock_guard lock{mutex_};
  const Instant now = real::monotonic_now();
  const Duration outage = now - std::exchange(last_reply_at_, now);
  if (outage > longest_outage_ || now > longest_outage_end_ + kOutageWindow) {
    longest_outage_ = outage;
    longest_outage_end_ = now;
  }
  if (now >= probe_until_) probing_ = false;
  rotate_buckets(now);
  if (is_write) buckets_.back() += 1;
}

/// Reads back the acknowledged writes. Returns false if the cluster did not reply.
bool MonitorClient::read_back(FailoverSummary& failover) {
  const std::vector<std::string> keys = tracker_.keys();
  std::unique_lock lock{mutex_};
  const auto panel_writes = panel_writes_;
  lock.unlock();
  std::vector<std::string_view> words{"MGET"};
  words.insert(words.end(), keys.begin(), keys.end());
  for (const auto& [key, value] : panel_writes) words.emplace_back(key);
  if (words.size() > 1) {
    if (!connect(recorder_.leader())) return false;
    const NodeReplyResult answer = call(words, false);
    if (!answer || answer->items.size() != words.size() - 1) return false;
    auto item = answer->items.begin();
    for (const std::string& key : keys) tracker_.read_back(key, stored_value_of(*item++));
    lock.lock();
    for (const auto& [key, value] : panel_writes) {
      const bool matches = stored_value_of(*item++) == value;
      const auto now = panel_writes_.find(key);
      if (matches) failover.checked += 1;
      if (!matches && now != panel_writes_.end() && now->second == value) {
        failover.changed_keys += 1;
      }
    }
  }
  failover.checked += tracker_.checked();
  failover.lost = tracker_.lost();
  return true;
}

void MonitorClient::report_failover(const NodeView& leader) {
  FailoverSummary failover{.leader = leader.id, .term = leader.term};
  if (real::monotonic_now() <= longest_outage_end_ + kOutageWindow ||
      longest_outage_ >= kMonitorTimeout) {
    failover.outage = longest_outage_;
  }
  if (!read_back(failover)) return;
  reported_term_ = leader.term;
  longest_outage_ = {};
  longest_outage_end_ = kDistantPast;
  std::unique_lock lock{mutex_};
  failover.measured_writes = is_load_enabled_;
  probing_ = false;
  if (failover.outage) last_failover_text_ = describe_failover(failover);
  lock.unlock();
  recorder_.set_banner(describe_failover(failover));
  if (failover.outage) on_recovery_(failover);
}

}  // namespace snowflk::host::cli
