// kafka: a log for each key, which clients append to and poll.
#include <algorithm>
#include <deque>
#include <map>

#include "sim/workload/maelstrom/active_keys.hpp"
#include "sim/workload/maelstrom/kafka/checker.hpp"
#include "sim/workload/maelstrom/workloads.hpp"

namespace snowflk::sim::maelstrom {
namespace {

using Offsets = std::map<std::string, i64>;

/// The highest offset of each key of `positions` in the result of a poll.
Offsets highest_offsets(const Call& poll, const Offsets& positions) {
  Offsets highest;
  const Json result = poll.result();
  for (const auto& [key, position] : positions) {
    if (!result.contains(key)) continue;
    for (const Json& pair : result[key]) highest[key] = std::max<i64>(highest[key], pair[0]);
  }
  return highest;
}

class KafkaGenerator final : public Generator {
 public:
  explicit KafkaGenerator(const WorkloadSettings& settings) : keys_(settings) {}
  [[nodiscard]] std::unique_ptr<Generator> clone() const override {
    return std::make_unique<KafkaGenerator>(*this);
  }

  Request next(u32 client, Prng& prng) override {
    Consumer& consumer = consumers_[client];
    if (!consumer.uncommitted.empty()) {
      return {"commit_offsets", std::exchange(consumer.uncommitted, {})};
    }
    if (recent_keys_.empty() || prng.chance({1, 2})) return draw_send(prng);
    const bool reassigns = consumer.positions.empty() || prng.chance({1, 8});
    return reassigns ? reassign(consumer, prng) : Request{"poll", consumer.positions};
  }

  void answered(u32 client, const Call& call) override {
    if (call.function() != "poll") return;
    Consumer& consumer = consumers_[client];
    consumer.uncommitted = highest_offsets(call, consumer.positions);
    for (const auto& [key, offset] : consumer.uncommitted) consumer.positions[key] = offset + 1;
  }

 private:
  struct Consumer {
    Offsets positions;
    Offsets uncommitted;
  };

  Request draw_send(Prng& prng) {
    constexpr std::size_t kRecentKeysMax = 8;
    const auto [key, message] = keys_.draw_write(prng);
    if (recent_keys_.size() == kRecentKeysMax) recent_keys_.pop_front();
    recent_keys_.push_back(std::to_string(key));
    return {"send", {{"key", recent_keys_.back()}, {"msg", message}}};
  }

  /// As in Maelstrom, the client ignores the answer, and polls a new key from 0.
  Request reassign(Consumer& consumer, Prng& prng) {
    Offsets old = std::exchange(consumer.positions, {});
    do {
      const std::string& key = recent_keys_[prng.below(recent_keys_.size())];
      consumer.positions[key] = old[key];
    } while (prng.chance({2, 3}));
    Json keys = Json::array();
    for (const auto& [key, position] : consumer.positions) keys.push_back(key);
    return {"list_committed_offsets", keys};
  }

  ActiveKeys keys_;
  std::deque<std::string> recent_keys_;  // of the latest sends
  std::map<u32, Consumer> consumers_;
};

/// Polls a few keys at a time up to their last known offsets, and then lists their commits.
class KafkaFinalReader final : public FinalReader {
 public:
  explicit KafkaFinalReader(const History& history) {
    for (const Call& call : calls_of(history)) {
      if (call.function() == "send") {
        i64& last = last_offsets_.emplace(call.argument()["key"], -1).first->second;
        if (call.is_ok()) last = std::max<i64>(last, call.result());
      } else if (call.function() == "poll" && call.is_ok()) {
        for (const auto& [key, offset] : highest_offsets(call, call.argument())) {
          last_offsets_[key] = std::max(last_offsets_[key], offset);
        }
      }
    }
  }

  std::optional<Request> next(const Call* last) override {
    constexpr u32 kEmptyPollsMax = 4;
    if (last == nullptr || last->function() != "poll") return next_keys();
    bool has_advanced = false;
    for (const auto& [key, offset] : highest_offsets(*last, positions_)) {
      has_advanced = has_advanced || offset >= positions_[key];
      positions_[key] = std::max(positions_[key], offset + 1);
    }
    std::erase_if(positions_, [&](auto& it) { return it.second > last_offsets_[it.first]; });
    empty_polls_ = has_advanced ? 0 : empty_polls_ + 1;
    if (!positions_.empty() && empty_polls_ < kEmptyPollsMax) return Request{"poll", positions_};
    return Request{"list_committed_offsets", keys_};
  }

 private:
  std::optional<Request> next_keys() {
    constexpr std::size_t kKeysPerPoll = 10;
    auto key = keys_.empty() ? last_offsets_.begin() : last_offsets_.upper_bound(keys_.back());
    keys_.clear();
    positions_.clear();
    empty_polls_ = 0;
    for (; key != last_offsets_.end() && keys_.size() < kKeysPerPoll; ++key) {
      positions_[keys_.emplace_back(key->first)] = 0;
    }
    return keys_.empty() ? std::nullopt : std::optional{Request{"poll", positions_}};
  }

  Offsets last_offsets_;
  std::vector<std::string> keys_;  // the current ones
  Offsets positions_;              // of those that are not yet read to the end
  u32 empty_polls_ = 0;
};

Findings check_kafka(const History& history, const WorkloadSettings& /*settings*/) {
  Findings findings;
  for (auto* const check : {check_kafka_log, check_committed_offsets}) {
    if (auto wrong = check(history)) findings.push_back(*std::move(wrong));
  }
  return findings;
}

// ---- Messages. Go writes an empty map or slice as null. -------------------------------------

bool is_offset(const Json& value) { return is_integer(value) && value.get<i64>() < INT64_MAX; }
bool is_send(const Json& value) {
  return value.contains("key") && value["key"].is_string() && value.contains("msg") &&
         is_integer(value["msg"]);
}
bool is_message_list(const Json& value) {
  const auto is_pair = [](const Json& pair) {
    return pair.is_array() && pair.size() == 2 && is_offset(pair[0]);
  };
  return (value.is_array() || value.is_null()) && std::ranges::all_of(value, is_pair);
}
bool is_poll_result(const Json& value) {
  return (value.is_object() || value.is_null()) && std::ranges::all_of(value, is_message_list);
}
bool is_offset_map(const Json& value) {
  return value.is_object() && std::ranges::all_of(value, is_offset);
}
bool is_listed_offset_map(const Json& value) {
  return (value.is_object() || value.is_null()) &&
         std::ranges::all_of(value, [](auto& it) { return it.is_null() || is_offset(it); });
}
bool is_key_list(const Json& value) {
  return value.is_array() && std::ranges::all_of(value, &Json::is_string);
}

constexpr Shape kOffsetMap{is_offset_map, R"(a map such as {"key": OFFSET})"};
constexpr std::array kKafkaFunctions{
    Function{"send",
             "",
             {is_send, R"({"key": TEXT, "msg": INTEGER})"},
             "offset",
             {is_offset, "an integer"}},
    Function{"poll",
             "offsets",
             kOffsetMap,
             "msgs",
             {is_poll_result, R"(a map such as {"key": [[OFFSET, MESSAGE]]})"}},
    Function{"commit_offsets", "offsets", kOffsetMap, "", kNoValue},
    Function{"list_committed_offsets",
             "keys",
             {is_key_list, "a list of strings"},
             "offsets",
             {is_listed_offset_map, kOffsetMap.description}}};

}  // namespace

const WorkloadSpec kKafka{
    .name = "kafka",
    .functions = kKafkaFunctions,
    .make_generator =
        [](const WorkloadSettings& settings) { return KafkaGenerator{settings}.clone(); },
    .check = check_kafka,
    .make_final_reader = [](const History& history) -> std::unique_ptr<FinalReader> {
      return std::make_unique<KafkaFinalReader>(history);
    },
    .reads_final_state_once = false};

}  // namespace snowflk::sim::maelstrom
