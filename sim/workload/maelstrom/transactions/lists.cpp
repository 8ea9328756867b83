// Infers dependencies from appends to lists. All reads of a key must be prefixes of one list.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "sim/workload/maelstrom/transactions/analysis.hpp"

namespace snowflk::sim::maelstrom {
namespace {

struct LongestRead {
  u32 reader = 0;
  std::span<const i64> values{};
  std::vector<i64> unread{};  // some of the acknowledged appends that it lacks
};

/// After a read or an append, a transaction knows the whole list or its end.
void check_own_view(TxnAnalysis& analysis, u32 number) {
  struct View {
    bool is_whole = false;
    bool has_appended = false;
    std::vector<i64> values{};
  };
  std::map<u32, View> views;
  for (const auto& [key, is_write, values] : analysis.transactions[number].accesses) {
    View& view = views[key];
    if (is_write) {
      if (view.is_whole && !view.has_appended) {
        analysis.note_update(
            number, key, view.values.empty() ? std::nullopt : std::optional{view.values.back()});
      }
      view.values.push_back(values[0]);
      view.has_appended = true;
      continue;
    }
    if (!view.has_appended && !values.empty()) analysis.check_not_own(number, key, values.back());
    const bool has_size =
        view.is_whole ? values.size() == view.values.size() : values.size() >= view.values.size();
    if (!has_size || !std::ranges::equal(std::span{values}.last(view.values.size()), view.values)) {
      analysis.report(
          Isolation::snapshot, "internal",
          fmt::format("a read of key {} contradicts the earlier steps of its transaction",
                      analysis.keys[key].name),
          {number});
    }
    view = {true, view.has_appended, values};
  }
}

void check_prefix(TxnAnalysis& analysis, u32 reader, const TxnAccess& read, LongestRead& longest) {
  const auto [mine, theirs] = std::ranges::mismatch(read.values, longest.values);
  if (mine == read.values.end()) return;
  if (theirs == longest.values.end()) {
    longest = {reader, read.values};
    return;
  }
  analysis.report(Isolation::read_committed, "incompatible-order",
                  fmt::format("two reads of key {} have {} and {} at the same place",
                              analysis.keys[read.key].name, *theirs, *mine),
                  {longest.reader, reader});
}

/// Links the writers of a key in the order of its longest read.
void order_appends(TxnAnalysis& analysis, u32 key, LongestRead& longest) {
  constexpr std::size_t kUnreadMax = 8;  // Each reader of the whole list gets an edge to each.
  std::set<i64> seen;
  const TxnWrite* previous = nullptr;
  const auto follow = [&](const TxnWrite& write, i64 value) {
    if (previous == nullptr) return;
    analysis.depend(
        {previous->transaction, write.transaction, Dependency::write_write, key, value});
  };
  for (const i64 value : longest.values) {
    const TxnWrite* const write = analysis.check_read_value(longest.reader, key, value, false);
    if (!seen.insert(value).second) {
      analysis.report(Isolation::read_uncommitted, "duplicate-elements",
                      fmt::format("a read of key {} has {} twice", analysis.keys[key].name, value),
                      {longest.reader});
    }
    if (write != nullptr) follow(*write, value);
    previous = write;
  }
  // Dirty reads may be of versions that were never installed.
  if (analysis.model.isolation == Isolation::read_uncommitted) return;
  for (const auto& [value, write] : analysis.keys[key].writes) {
    if (seen.contains(value) || !analysis.transactions[write.transaction].call.is_ok()) continue;
    follow(write, value);
    if (longest.unread.size() < kUnreadMax) longest.unread.push_back(value);
  }
}

void link_list_read(TxnAnalysis& analysis, u32 reader, const TxnAccess& read,
                    const LongestRead& longest) {
  if (!read.values.empty()) {
    const i64 last = read.values.back();
    if (const TxnWrite* write = analysis.check_read_value(reader, read.key, last, true)) {
      analysis.depend({write->transaction, reader, Dependency::write_read, read.key, last});
    }
  }
  const bool is_whole = read.values.size() >= longest.values.size();
  const auto& writes = analysis.keys[read.key].writes;
  for (const i64 next :
       is_whole ? std::span{longest.unread} : longest.values.subspan(read.values.size(), 1)) {
    const auto write = writes.find(next);
    if (write == writes.end()) continue;
    analysis.depend({reader, write->second.transaction, Dependency::read_write, read.key, next});
  }
}

}  // namespace

void analyze_lists(TxnAnalysis& analysis) {
  const auto for_each_read = [&](const auto& visit) {
    for (const auto& [call, accesses] : analysis.transactions) {
      for (const TxnAccess& access : accesses) {
        if (!access.is_write) visit(call.id().value, access);
      }
    }
  };
  for (u32 number = 0; number < analysis.transactions.size(); ++number) {
    check_own_view(analysis, number);
  }
  std::vector<LongestRead> longest(analysis.keys.size());
  for_each_read([&](u32 reader, const TxnAccess& read) {
    check_prefix(analysis, reader, read, longest[read.key]);
  });
  for (u32 key = 0; key < longest.size(); ++key) order_appends(analysis, key, longest[key]);
  for_each_read([&](u32 reader, const TxnAccess& read) {
    link_list_read(analysis, reader, read, longest[read.key]);
  });
}

}  // namespace snowflk::sim::maelstrom
