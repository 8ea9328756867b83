// One replica for tests: a key-value store, and a log in memory that holds its values.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "core/kv/command.hpp"
#include "core/kv/service.hpp"
#include "core/machine/replica.hpp"
#include "core/wire/resp_reply.hpp"
#include "tests/catch.hpp"

namespace snowflk::kv {

/// Encodes a client's arguments as a command.
inline std::vector<std::byte> command_of(const std::vector<std::string_view>& words) {
  std::vector<std::byte> out;
  const auto op = encode_command(std::span<const std::string_view>{words}, out);
  INFO((op ? std::string{} : op.error().text));
  REQUIRE(op.has_value());
  return out;
}

/// The error for an invalid command; empty if it is valid.
inline std::string refusal_of(const std::vector<std::string_view>& words) {
  std::vector<std::byte> out;
  const auto op = encode_command(std::span<const std::string_view>{words}, out);
  CHECK((op.has_value() || out.empty()));
  return op ? std::string{} : op.error().text;
}

class Replica {
 public:
  explicit Replica(const bitcask::Records::Options& options = {})
      : replica_(key_value_type(), options) {}

  /// Applies `payload` at the next index and returns the reply. Reads missing values from the log.
  std::vector<std::byte> apply(Bytes payload) {
    const LogIndex index = replica_.applied().next();
    machine::PayloadLocation place{.segment = 1, .offset = append(payload)};
    place.derived = derived_on_disk_;
    std::vector<std::byte> out;
    machine::ReplyWriter reply(out);
    derived_.clear();
    run([&](const machine::LoadedValues& given) {
      return replica_.apply({.index = index, .term = Term{1}, .time = time}, payload, UINT16_MAX,
                            place, given, {reply, derived_, order_});
    });
    for (const bitcask::DerivedValue& derived : derived_) {
      CHECK(derived.index == index);
      unwritten_.push_back({index, derived.value_number, record(derived.key, derived.value)});
    }
    return out;
  }

  std::vector<std::byte> read(Bytes payload) {
    std::vector<std::byte> out;
    machine::ReplyWriter reply(out);
    run([&](const machine::LoadedValues& given) { return replica_.read(payload, given, reply); });
    return out;
  }

  /// Executes a command and returns the reply as redis-cli prints it.
  std::string call(const std::vector<std::string_view>& words) {
    const auto payload = command_of(words);
    const machine::CommandInfo judged = replica_.machine().classify(payload, UINT16_MAX);
    const auto reply = judged.access == machine::Access::read ? read(payload) : apply(payload);
    return shown(reply);
  }

  WallTime time;  // the timestamp of subsequent entries
  /// Advances the time by `ms` and applies an empty entry.
  void tick(i64 ms) {
    time.value += ms;
    replica_.skip({.index = replica_.applied().next(), .term = Term{1}, .time = time});
  }
  [[nodiscard]] bitcask::Records& records() { return replica_.records(); }

  /// Writes the oldest computed value that is not on disk yet.
  void write_derived() {
    if (unwritten_.empty()) return;
    const Unwritten first = unwritten_.front();
    unwritten_.erase(unwritten_.begin());
    const auto size = static_cast<u32>(first.record.size());
    const auto location = bitcask::RecordLocation::of(1, append(first.record), size);
    derived_on_disk_.push_back({first.index, first.value_number, location});
    replica_.records().derived_durable(first.index, first.value_number, location);
  }
  [[nodiscard]] std::size_t unwritten() const { return unwritten_.size(); }

  [[nodiscard]] const machine::Replica& machine() const { return replica_; }
  [[nodiscard]] u64 reads() const { return reads_; }
  /// Simulates a restart of `before`: copies its log and the locations of its computed values.
  void recover_from(const Replica& before) {
    log_ = before.log_;
    derived_on_disk_ = before.derived_on_disk_;
  }

  static std::string shown(Bytes reply) {
    std::vector<std::byte> resp;
    REQUIRE(machine::write_resp(reply, wire::Protocol::resp3, resp));
    wire::ReplyParser parser;
    REQUIRE(parser.parse(resp) == wire::ReplyParser::Status::reply);
    CHECK(parser.consumed() == resp.size());
    return wire::to_text(parser.reply());
  }

 private:
  struct Unwritten {
    LogIndex index;
    u32 value_number = 0;
    std::vector<std::byte> record;
  };

  static std::vector<std::byte> record(Bytes key, Bytes value) {
    std::vector<std::byte> out;
    bitcask::encode_record(key, value, out);
    return out;
  }
  u64 append(Bytes bytes) {
    const u64 offset = log_.size();
    log_.insert(log_.end(), bytes.begin(), bytes.end());
    log_.resize((log_.size() + 7) / 8 * 8);  // as in a batch
    return offset;
  }
  /// Tries again until nothing is missing, because cache_value() may evict a value that is needed
  /// too.
  template <class Attempt>
  void run(const Attempt& attempt) {
    operands_.clear();
    while (true) {
      wanted_.clear();
      const machine::ApplyStatus ran = attempt({operands_, wanted_});
      REQUIRE(ran != machine::ApplyStatus::malformed);
      if (ran == machine::ApplyStatus::done) return;
      REQUIRE(!wanted_.empty());
      for (const bitcask::RecordLocation& location : wanted_) fetch(location);
    }
  }
  void fetch(const bitcask::RecordLocation& location) {
    if (location.is_lost()) return;
    const auto found = bitcask::decode_record(Bytes{log_}.subspan(location.offset));
    REQUIRE(found.has_value());
    operands_.add(location, found->value);
    replica_.records().cache_value(location, found->value);
    reads_ += 1;
  }

  machine::Replica replica_;
  bitcask::FetchedValues operands_;
  std::vector<bitcask::RecordLocation> wanted_;
  std::vector<bitcask::DerivedValue> derived_;
  std::optional<machine::AdminCommand> order_;
  std::vector<std::byte> log_;
  std::vector<Unwritten> unwritten_;
  std::vector<bitcask::DurableDerivedRecord> derived_on_disk_;
  u64 reads_ = 0;
};

}  // namespace snowflk::kv
