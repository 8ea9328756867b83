// Infers dependencies from registers. A version is known to precede another if it is the initial
// one, if a transaction reads it and then writes the other, if the other remains in the end, or,
// for a model that follows real time, if it was seen before the other's transaction began.
#include <algorithm>
#include <ranges>

#include <fmt/format.h>

#include "sim/workload/maelstrom/transactions/analysis.hpp"

namespace snowflk::sim::maelstrom {
namespace {

/// Each reader of a version gets an edge to each successor, so their number is limited.
constexpr std::size_t kSuccessorsMax = 16;

using Version = std::optional<i64>;  // unset: the initial one

struct VersionUse {
  std::vector<u32> readers;
  std::vector<std::pair<i64, Dependency>> successors;
  u64 first_seen = kNoEvent;  // when the first transaction that writes or reads it returns
};

class RegisterAnalysis {
 public:
  explicit RegisterAnalysis(TxnAnalysis& analysis)
      : analysis_(analysis), versions_(analysis.keys.size()) {}

  void add_transaction(u32 number) {
    const auto& [call, accesses] = analysis_.transactions[number];
    std::map<u32, Version> views;
    std::map<u32, Version> first_reads;
    for (const auto& [key, is_write, values] : accesses) {
      const Version version = version_of(key, values);
      const auto [view, is_first] = views.emplace(key, version);
      if (!is_write && is_first && version) analysis_.check_not_own(number, key, *version);
      if (!is_write && is_first) add_read(number, key, first_reads[key] = version);
      if (!is_write && !is_first) check_repeated_read(number, key, view->second, version);
      view->second = version;
      if (!call.is_ok()) continue;
      u64& first_seen = versions_[key][version].first_seen;
      first_seen = std::min(first_seen, call->returned_event);
      if (!is_write || analysis_.keys[key].writes.at(*version).is_intermediate) continue;
      if (!first_reads.contains(key)) continue;
      order(key, first_reads[key], *version, Dependency::write_write);
      analysis_.note_update(number, key, first_reads[key]);
    }
  }

  void add_final_read(const Call& call) {
    for (const auto& [key, is_write, values] : analysis_.transactions[call.id().value].accesses) {
      const Version last = version_of(key, values);
      if (!last || !analysis_.keys[key].writes.contains(*last)) continue;
      for (const i64 value : installed(key)) {
        if (writer_call(key, value).precedes(call)) {
          order(key, value, *last, Dependency::last_write);
        }
      }
    }
  }

  void link_versions(u32 key) {
    const std::vector<i64> values = installed(key);
    for (const i64 value : values) order(key, std::nullopt, value, Dependency::write_write);
    if (analysis_.model.follows_real_time) order_by_real_time(key, values);
    const auto& writes = analysis_.keys[key].writes;
    for (const auto& [version, use] : versions_[key]) {
      const auto earlier = version ? writes.find(*version) : writes.end();
      for (const auto& [value, kind] : use.successors) {
        const u32 writer = writes.at(value).transaction;
        if (earlier != writes.end()) {
          analysis_.depend({earlier->second.transaction, writer, kind, key, value});
        }
        for (const u32 reader : use.readers) {
          analysis_.depend({reader, writer, Dependency::read_write, key, value});
        }
      }
    }
  }

 private:
  /// Many nodes return 0 for an absent key.
  [[nodiscard]] Version version_of(u32 key, std::span<const i64> values) const {
    if (values.empty() || (values[0] == 0 && !analysis_.keys[key].writes.contains(0))) return {};
    return values[0];
  }

  [[nodiscard]] const Call& writer_call(u32 key, i64 value) const {
    return analysis_.transactions[analysis_.keys[key].writes.at(value).transaction].call;
  }

  /// The last writes of the transactions that have succeeded, or that somebody has read from.
  [[nodiscard]] std::vector<i64> installed(u32 key) const {
    std::vector<i64> values;
    for (const auto& [value, write] : analysis_.keys[key].writes) {
      const bool was_seen = versions_[key].contains(value) && !writer_call(key, value).has_failed();
      if (was_seen && !write.is_intermediate) values.push_back(value);
    }
    return values;
  }

  void add_read(u32 reader, u32 key, Version version) {
    versions_[key][version].readers.push_back(reader);
    if (!version) return;
    const TxnWrite* const write = analysis_.check_read_value(reader, key, *version, true);
    if (write == nullptr) return;
    analysis_.depend({write->transaction, reader, Dependency::write_read, key, *version});
  }

  void check_repeated_read(u32 reader, u32 key, Version expected, Version version) {
    if (version == expected) return;
    analysis_.report(
        Isolation::snapshot, "internal",
        fmt::format("a read of key {} contradicts the earlier steps of its transaction",
                    analysis_.keys[key].name),
        {reader});
    add_read(reader, key, version);
  }

  void order(u32 key, Version earlier, i64 later, Dependency kind) {
    auto& successors = versions_[key][earlier].successors;
    const std::pair successor{later, kind};
    if (earlier == later || successors.size() == kSuccessorsMax) return;
    if (std::ranges::count(successors, successor) == 0) successors.push_back(successor);
  }

  /// Of the writes that begin after a version was seen, the one that is seen first says most.
  void order_by_real_time(u32 key, std::vector<i64> values) {
    const auto begin = [&](i64 value) { return writer_call(key, value)->invoked_event; };
    const auto seen = [&](i64 value) { return versions_[key][value].first_seen; };
    std::ranges::sort(values, {}, begin);
    std::vector<i64> first_seen_from = values;
    for (std::size_t at = values.size(); at-- > 1;) {
      first_seen_from[at - 1] = std::ranges::min(first_seen_from[at], values[at - 1], {}, seen);
    }
    for (const i64 value : values) {
      const auto later = std::ranges::upper_bound(values, seen(value), {}, begin);
      if (later == values.end()) continue;
      order(key, value, first_seen_from[static_cast<std::size_t>(later - values.begin())],
            Dependency::write_write);
    }
  }

  TxnAnalysis& analysis_;
  std::vector<std::map<Version, VersionUse>> versions_;  // by key
};

}  // namespace

void analyze_registers(TxnAnalysis& analysis, std::span<const Call> final_reads) {
  RegisterAnalysis registers{analysis};
  for (u32 number = 0; number < analysis.transactions.size(); ++number) {
    registers.add_transaction(number);
  }
  for (const Call& call : final_reads) registers.add_final_read(call);
  for (u32 key = 0; key < analysis.keys.size(); ++key) registers.link_versions(key);
}

}  // namespace snowflk::sim::maelstrom
