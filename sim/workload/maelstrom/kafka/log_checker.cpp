// Sends and polls both reveal which message is at which offset. All of them must agree on one log
// for each key.
#include <map>
#include <set>

#include <fmt/format.h>

#include "sim/workload/maelstrom/kafka/checker.hpp"

namespace snowflk::sim::maelstrom {
namespace {

using LogFinding = std::optional<Violation>;

class KeyLog {
 public:
  explicit KeyLog(const std::string& key) : key_(shown(key)) {}

  LogFinding add_send(const Call& send, i64 message) {
    const auto [first, is_new] = sends_.emplace(message, send);
    if (!is_new) return repeated_value(first->second, send);
    return send.is_ok() ? add_acknowledgement(send, message) : std::nullopt;
  }

  LogFinding add_acknowledgement(const Call& send, i64 message) {
    const i64 offset = send.result();
    if (auto wrong = place(send, offset, message)) return wrong;
    const auto [last, is_first] = last_sends_.emplace(send->process, send);
    const Call previous = std::exchange(last->second, send);
    if (is_first || previous.result() < offset) return std::nullopt;
    return broken_rule("send-order",
                       fmt::format("a client's later send gets the lower offset {}", offset),
                       {previous, send});
  }

  LogFinding add_poll(const Call& poll, const Json& pairs) {
    for (const Json& pair : pairs) {
      const auto send = is_integer(pair[1]) ? sends_.find(pair[1]) : sends_.end();
      if (send == sends_.end() || poll.precedes(send->second)) {
        return broken_rule(
            "unsent", fmt::format("a poll returns {}, which no client had sent", shown(pair[1])),
            {poll});
      }
      if (send->second.has_failed()) {
        return broken_rule("aborted-read",
                           fmt::format("a poll returns {}, whose send has failed", send->first),
                           {send->second, poll});
      }
      if (auto wrong = place(poll, pair[0], pair[1])) return wrong;
      readers_[pair[0]].insert(poll.round().empty() ? ""
                                                    : std::string{poll.round()} + poll.reader());
    }
    return std::nullopt;
  }

  /// REQUIRES: all sends and polls have been added.
  [[nodiscard]] LogFinding check_order(const Call& poll, const Json& from,
                                       const Json& pairs) const {
    if (pairs.empty()) return std::nullopt;
    if (!std::is_sorted(pairs.begin(), pairs.end())) {
      return broken_rule("poll-order", "a poll returns its offsets out of order", {poll});
    }
    auto expected = entries_.lower_bound(from.is_null() ? pairs[0][0] : from);
    for (const Json& pair : pairs) {
      if (expected == entries_.end() || pair[0] < expected->first) {
        return broken_rule(
            "poll-order", fmt::format("a poll goes back to offset {}", pair[0].get<i64>()), {poll});
      }
      if (pair[0] != expected->first) {
        return broken_rule("poll-skip", fmt::format("a poll skips offset {}", expected->first),
                           {expected->second.call, poll});
      }
      ++expected;
    }
    return std::nullopt;
  }

  /// `last_polls` has the last final poll of each reader.
  [[nodiscard]] LogFinding check_complete(const std::map<std::string, Call>& last_polls) const {
    for (const auto& [offset, entry] : entries_) {
      const auto readers = readers_.find(offset);
      const bool is_unseen = readers == readers_.end();
      for (const auto& [reader, poll] : last_polls) {
        const bool is_from_start = !reader.starts_with("client");  // A client may resume.
        const std::string mark = std::string{poll.round()} + reader;
        if (!is_unseen && (!is_from_start || readers->second.contains(mark))) continue;
        return broken_rule("lost",
                           fmt::format("in the end, {} lacks the message {} at offset {}", reader,
                                       entry.message, offset),
                           {entry.call, poll},
                           is_unseen ? "" : "it is enough that one client polls it");
      }
    }
    return std::nullopt;
  }

 private:
  struct Entry {
    i64 message = 0;
    Call call;  // the first that has revealed it
  };

  [[nodiscard]] Violation broken_rule(std::string_view rule, const std::string& text,
                                      const std::vector<Call>& calls,
                                      std::string_view blind_spot = {}) const {
    return finding("kafka_log", rule, fmt::format("key {}: {}", key_, text), calls, blind_spot);
  }

  LogFinding place(const Call& call, i64 offset, i64 message) {
    const Entry& entry = entries_.emplace(offset, Entry{message, call}).first->second;
    if (entry.message != message) {
      return broken_rule(
          "inconsistent-offsets",
          fmt::format("offset {} has both {} and {}", offset, entry.message, message),
          {entry.call, call});
    }
    const i64 first = offsets_.emplace(message, offset).first->second;
    if (first == offset) return std::nullopt;
    return broken_rule(
        "duplicate",
        fmt::format("the message {} is at both offset {} and {}", message, first, offset),
        {entries_.at(first).call, call});
  }

  std::string key_;
  std::map<i64, Call> sends_;                     // by message
  std::map<u64, Call> last_sends_;                // by process
  std::map<i64, Entry> entries_;                  // by offset
  std::map<i64, i64> offsets_;                    // by message
  std::map<i64, std::set<std::string>> readers_;  // by offset: the marks of the polls that have it
};

class KeyLogs {
 public:
  KeyLog& of(const std::string& key) { return logs_.try_emplace(key, key).first->second; }

  /// Calls `visit` for each key in the result of each successful poll, until it has a finding.
  LogFinding for_each_result(std::span<const Call> polls, const auto& visit) {
    for (const Call& poll : polls) {
      if (!poll.is_ok()) continue;
      const Json offsets = poll.argument();
      const Json result = poll.result();
      for (auto item = result.begin(); item != result.end(); ++item) {
        const Json from = offsets.value(item.key(), Json{});
        if (LogFinding wrong = visit(of(item.key()), poll, from, *item)) return wrong;
      }
    }
    return std::nullopt;
  }

  [[nodiscard]] LogFinding check_complete(std::span<const Call> final_polls) const {
    std::map<std::string, std::map<std::string, Call>> last_polls;  // by key and reader
    for (const Call& poll : final_polls) {
      const Json offsets = poll.argument();
      for (auto item = offsets.begin(); item != offsets.end(); ++item) {
        last_polls[item.key()].insert_or_assign(poll.reader(), poll);
      }
    }
    for (const auto& [key, log] : logs_) {
      if (LogFinding wrong = log.check_complete(last_polls[key])) return wrong;
    }
    return std::nullopt;
  }

 private:
  std::map<std::string, KeyLog> logs_;
};

}  // namespace

std::optional<Violation> check_kafka_log(const History& history) {
  KeyLogs logs;
  for (const Call& send : calls_of(history, "send")) {
    const Json argument = send.argument();
    if (LogFinding wrong = logs.of(argument["key"]).add_send(send, argument["msg"])) return wrong;
  }
  const std::vector<Call> polls = calls_of(history, "poll");
  const auto add = [](KeyLog& log, const Call& poll, const Json& /*from*/, const Json& pairs) {
    return log.add_poll(poll, pairs);
  };
  if (LogFinding wrong = logs.for_each_result(polls, add)) return wrong;
  if (LogFinding wrong = logs.for_each_result(polls, std::mem_fn(&KeyLog::check_order))) {
    return wrong;
  }
  return logs.check_complete(final_calls_of(history, "poll"));
}

}  // namespace snowflk::sim::maelstrom
