// The demo's own client. It writes a steady load if that is switched on, measures how long the
// cluster does not answer, and reads its acknowledged writes back when there is a new leader.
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
#include "tools/cli/demo/write_ledger.hpp"

namespace snowflk::host::cli {

/// What the client saw of a change of the leader, or of a long silence.
struct Recovered {
  NodeId leader;
  u32 term = 0;
  std::optional<Duration> silence{};  // between two answers; nothing: it did not ask meanwhile
  bool of_writes = false;             // These answers were acknowledgements, not values.
  u64 checked = 0;                    // acknowledged writes that it has read back, in all
  u64 lost = 0;
  u64 changed = 0;  // keys of the page's box with another value, which anyone may have written
};
/// "n2 leads after 476 ms without an acknowledged write. 812 acknowledged writes read back, 0
/// lost."
std::string sentence_of(const Recovered& recovered);

class Witness {
 public:
  static constexpr Duration kBucket = milliseconds(250);
  struct Status {
    bool load = false;
    Duration silence{};          // since the last answer, while it asks
    std::vector<u32> buckets{};  // acknowledged writes in each kBucket; the last has just ended
    std::string recovered{};     // the last sentence_of()
  };

  /// `has_keys`: the nodes take GET and SET; else it only tells who leads. Its thread calls `tell`.
  Witness(Recording& recording, bool has_keys, std::function<void(const Recovered&)> tell);

  [[nodiscard]] bool has_keys() const { return has_keys_; }
  void set_load(bool on);
  /// The cluster may stop answering now. Without a load, the client reads until it answers again.
  void watch_out();
  /// An acknowledged write of the page's box, which is read back too. Nothing: forget the key.
  void expect(const std::string& key, const WriteLedger::Found& value);
  Status status();

 private:
  void work(const std::stop_token& stop);
  bool connect(const std::optional<NodeView>& leader);
  NodeAnswer call(std::span<const std::string_view> words, bool is_shown);
  bool write();
  bool read();
  void note_answer(bool of_write);
  bool read_back(Recovered& recovered);
  void report(const NodeView& leader);
  void turn_buckets(Instant now);

  Recording& recording_;
  const bool has_keys_;
  std::function<void(const Recovered&)> tell_;

  // Only its thread uses these.
  std::optional<real::RespClient> connection_;
  NodeId asked_;           // by that connection, or by the last one
  u32 followed_term_ = 0;  // It has turned to the leader of this term.
  u32 told_term_ = 0;
  Instant show_at_ = kLongAgo;  // The next call from then on is recorded.
  Duration longest_{};          // silence, of late
  Instant longest_ended_ = kLongAgo;
  WriteLedger ledger_;

  std::mutex mutex_;  // of all below but the thread
  bool load_ = false;
  bool reads_ = false;   // to see whether the cluster answers
  Instant reads_until_;  // if it answers
  Instant answered_;
  std::map<std::string, std::string> box_;
  std::deque<u32> buckets_;
  Instant bucket_ends_;
  std::string recovered_;
  std::jthread thread_;  // the last member: it uses the others
};

}  // namespace snowflk::host::cli
