#include "sim/report/story/event_summary.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "sim/base/options.hpp"
#include "sim/base/text/node_names.hpp"

namespace snowflk::sim::story {
namespace {

constexpr i64 kSummaryIntervalNs = 1'000'000'000;

std::string describe_entry_range(std::string_view verb, LogIndex first, LogIndex last) {
  if (first == last) return fmt::format("{} entry {}", verb, first.value);
  return fmt::format("{} entries {} to {}", verb, first.value, last.value);
}

}  // namespace

void EventSummary::TimeSpan::add(VirtualTime at) {
  if (!since) since = at;
  last = at;
}

bool EventSummary::TimeSpan::is_due(VirtualTime now, bool flush_all) const {
  return since && (flush_all || now.value >= since->value + kSummaryIntervalNs);
}

void EventSummary::outcome(VirtualTime at, Outcome outcome) {
  outcomes_[static_cast<u8>(outcome)] += 1;
  clients_.add(at);
}

void EventSummary::FaultCounter::add(VirtualTime at, NodeId node) {
  SNOWFLK_ASSERT(!node.nobody());
  span.add(at);
  count += 1;
  nodes |= 1U << (node.value - 1);
}

void EventSummary::extend_range(Range& range, VirtualTime at, const Actor& leader, Range added) {
  SNOWFLK_ASSERT(matches_leader(leader));
  SNOWFLK_ASSERT(added.first <= added.last);
  if (range.empty()) range.first = added.first;
  range.last = added.last;
  leader_ = leader;
  last_leader_event_at_ = at;
}

void EventSummary::append(VirtualTime at, const Actor& leader, LogIndex first, LogIndex last) {
  extend_range(appends_, at, leader, {first, last});
}

void EventSummary::commit(VirtualTime at, const Actor& leader, LogIndex first, LogIndex last) {
  extend_range(commits_, at, leader, {first, last});
}

bool EventSummary::matches_leader(const Actor& leader) const {
  if (appends_.empty() && commits_.empty()) return true;
  return leader_.node == leader.node && leader_.term == leader.term;
}

std::string EventSummary::describe_leader_activity() const {
  std::string text;
  if (!appends_.empty()) text = describe_entry_range("appends", appends_.first, appends_.last);
  if (commits_.empty()) return text;
  if (!text.empty()) text += ", ";
  return text + describe_entry_range("commits", commits_.first, commits_.last);
}

std::string EventSummary::describe_client_activity() const {
  static_assert(static_cast<u8>(Outcome::pending) == 0);
  constexpr std::array<std::string_view, 4> kOutcomeLabels{"sent", "answered", "refused",
                                                           "unknown"};
  std::string text = "clients:";
  for (std::size_t i = 0; i < kOutcomeLabels.size(); ++i) {
    if (outcomes_[i] == 0) continue;
    text += fmt::format("{} {} {}", text.back() == ':' ? "" : ",", outcomes_[i], kOutcomeLabels[i]);
  }
  return text;
}

void EventSummary::flush_fault_counter(FaultCounter& faults, std::string_view singular,
                                       std::string_view plural, VirtualTime now, bool flush_all,
                                       std::list<SummaryLine>& lines) {
  if (!faults.span.is_due(now, flush_all)) return;
  std::string text = faults.count == 1
                         ? fmt::format("{}:", singular)
                         : fmt::format("{}, {} times in total:", plural, faults.count);
  for (u32 bit = 0; bit < kHostsMax; ++bit) {
    if ((faults.nodes >> bit & 1) != 0) text += ' ' + node_name(NodeId{bit + 1});
  }
  lines.push_back({.at = faults.span.last, .actor = Actor{}, .text = std::move(text)});
  faults = FaultCounter{};
}

std::list<SummaryLine> EventSummary::take(VirtualTime now, bool flush_all) {
  std::list<SummaryLine> lines;
  if (clients_.is_due(now, flush_all)) {
    lines.push_back({.at = clients_.last, .actor = Actor{}, .text = describe_client_activity()});
    clients_ = TimeSpan{};
    outcomes_.fill(0);
  }
  flush_fault_counter(clock_jumps_, "a wall clock jumps", "wall clocks jump", now, flush_all,
                      lines);
  flush_fault_counter(failed_reads_, "a disk read fails", "disk reads fail", now, flush_all, lines);
  if (!appends_.empty() || !commits_.empty()) {
    lines.push_back(
        {.at = last_leader_event_at_, .actor = leader_, .text = describe_leader_activity()});
    appends_ = Range{};
    commits_ = Range{};
  }
  lines.sort([](const SummaryLine& a, const SummaryLine& b) { return a.at < b.at; });
  return lines;
}

}  // namespace snowflk::sim::story
