// The demo's monitoring client. It generates an optional write load, measures outages, and verifies
// its acknowledged writes after each leader change.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "tools/cli/demo/node_call.hpp"
#include "tools/cli/demo/write_tracker.hpp"

namespace snowflk::host::cli {

/// What the client observed during a leader change or a long outage.
struct FailoverSummary {
  NodeId leader;
  u32 term = 0;
  std::optional<Duration> outage{};  // longest gap between replies; nullopt if not measured
  bool measured_writes = false;      // the gap was measured with writes rather than reads
  u64 checked = 0;                   // total acknowledged writes verified
  u64 lost = 0;
  u64 changed_keys =
      0;  // keys set from the web page that now differ, perhaps due to another client
};
/// Formats a summary: "n2 leads; for 476 ms no write was acknowledged. 812 acknowledged writes read
/// back, 0 lost."
std::string describe_failover(const FailoverSummary& failover);

class MonitorClient {
 public:
  static constexpr Duration kBucketWidth = milliseconds(250);
  struct Status {
    bool load = false;
    Duration outage{};           // time since the last reply; zero when idle
    std::vector<u32> buckets{};  // acknowledged writes per `kBucketWidth` interval, oldest first
    std::string failover{};      // summary of the last outage
  };

  /// If `is_key_value_store` is false, the cluster is not a key-value store, and the client only
  /// reports leader changes. The callback runs on the client's thread.
  MonitorClient(ClusterRecorder& recorder, bool is_key_value_store,
                std::function<void(const FailoverSummary&)> on_recovery);

  [[nodiscard]] bool is_key_value_store() const { return is_key_value_store_; }
  void set_load(bool on);
  /// Signals that an outage may begin. If the load is off, the client probes with reads.
  void expect_outage();
  /// Registers a write made from the web page for verification. nullopt unregisters the key.
  void expect_value(const std::string& key, const WriteTracker::StoredValue& value);
  Status status();

 private:
  void run_loop(const std::stop_token& stop);
  bool connect(const std::optional<NodeView>& leader);
  NodeReplyResult call(std::span<const std::string_view> words, bool should_record);
  bool write();
  bool read();
  void record_reply(bool is_write);
  bool read_back(FailoverSummary& failover);
  void report_failover(const NodeView& leader);
  void rotate_buckets(Instant now);

  ClusterRecorder& recorder_;
  const bool is_key_value_store_;
  std::function<void(const FailoverSummary&)> on_recovery_;

  // Accessed only by the client's thread.
  std::optional<real::RespClient> connection_;
  NodeId connected_node_;           // the node of the current or most recent connection
  u32 last_tried_leader_term_ = 0;  // the latest term whose leader the client has tried
  u32 reported_term_ = 0;
  Instant next_recorded_at_ = kDistantPast;  // when to next record a request for the web page
  Duration longest_outage_{};                // longest recent gap between replies
  Instant longest_outage_end_ = kDistantPast;
  WriteTracker tracker_;

  std::mutex mutex_;  // guards all members below except the thread
  bool is_load_enabled_ = false;
  bool probing_ = false;  // probing availability with reads
  Instant probe_until_;   // probing stops at the first reply after this time
  Instant last_reply_at_;
  std::map<std::string, std::string> panel_writes_;
  std::deque<u32> buckets_;
  Instant bucket_end_;
  std::string last_failover_text_;
  std::jthread thread_;  // declared last, because the thread uses the other members
};

}  // namespace snowflk::host::cli
