#include "tools/cli/demo/event_history.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include <fmt/format.h>

#include "sim/report/page/messages.hpp"

namespace snowflk::host::cli {
namespace {

constexpr std::array<std::string_view, 8> kDemoEventKinds{
    "process", "network", "disk", "step", "sends", "request_arrived", "returned", "time passes"};

/// Converts events and state changes to the viewer's columnar format.
class EventColumns {
 public:
  EventColumns(u32 nodes, u64 start_us)
      : data_(nodes), emitted_states_(nodes + 1), start_us_(start_us) {}

  void add(const DemoEvent& demo_event);
  /// Records a node's state as of the most recently added event.
  void emit_state(u32 node, const NodeState& state);
  std::string pack(std::string_view metadata);

 private:
  void emit_log(u32 node, const NodeState& state);
  void emit_files(u32 node, const DiskSummary& disk_summary);
  void emit_partitions();

  sim::page::PageData data_;
  std::vector<std::optional<NodeState>> emitted_states_;  // by node id
  std::map<u64, sim::page::ClientOperationRow> calls_;
  u64 start_us_;
  u64 now_ = 0;
};

void EventColumns::add(const DemoEvent& demo_event) {
  sim::page::Event event = demo_event.event;
  now_ = event.microseconds;
  event.microseconds -= start_us_;
  if (event.peer != 0) {
    // Only arrivals are sampled. Loopback latency is negligible, so add a send at the same time.
    data_.add({.microseconds = event.microseconds,
               .node = event.peer,
               .kind = static_cast<u8>(DemoEventKind::sent),
               .weight = sim::page::EventImportance::routine});
    event.before = 1;
  }
  const u32 number = data_.events() + 1;
  if (const auto call = calls_.find(demo_event.call); call != calls_.end()) {
    call->second.returned = number;
    call->second.outcome = static_cast<u8>(demo_event.outcome);
    event.before = number - call->second.invoked;
  } else if (demo_event.call != 0 && demo_event.outcome == sim::Outcome::pending) {
    calls_[demo_event.call] = {.invoked = number, .client = demo_event.client};
  }
  data_.add(event);
}

void EventColumns::emit_state(u32 node, const NodeState& state) {
  std::optional<NodeState>& previous = emitted_states_[node];
  data_.set_node(node, state.row);
  emit_log(node, state);
  if (!previous || previous->election_deadline != state.election_deadline) {
    data_.set_timer(node, state.election_deadline > now_ ? state.election_deadline - now_ : 0);
  }
  if (!previous || previous->disk_summary != state.disk_summary) {
    emit_files(node, *state.disk_summary);
  }
  const bool partition_changed = !previous || previous->cut_off != state.cut_off;
  previous = state;
  if (partition_changed) emit_partitions();
}

void EventColumns::emit_log(u32 node, const NodeState& state) {
  const std::optional<NodeState>& previous = emitted_states_[node];
  const u32 emitted_last_index =
      previous && previous->disk_summary == state.disk_summary ? previous->row.last : 0;
  u32 last = state.row.last;
  for (const TermStart& start : state.disk_summary->terms) {
    const u32 first = std::max(start.first, emitted_last_index + 1);
    if (first <= last) data_.set_entry(node, first, start.term, last - first + 1);
    last = std::min(last, start.first - 1);
  }
}

void EventColumns::emit_files(u32 node, const DiskSummary& disk_summary) {
  std::vector<sim::page::DisplayedFile> files;
  files.reserve(disk_summary.files.size());
  for (const bitcask::FileId file : disk_summary.files) {
    const bool damaged = disk_summary.damaged == file;
    files.push_back({.name = bitcask::file_name(file),
                     .damaged = damaged,
                     .entry = damaged ? disk_summary.damaged_entry : 0});
  }
  data_.set_files(node, files);
}

void EventColumns::emit_partitions() {
  for (u32 from = 1; from < emitted_states_.size(); ++from) {
    u32 blocked_mask = 0;
    for (u32 other = 1; other < emitted_states_.size(); ++other) {
      if (other == from || !emitted_states_[from] || !emitted_states_[other]) continue;
      if (emitted_states_[from]->cut_off || emitted_states_[other]->cut_off) {
        blocked_mask |= 1U << (other - 1);
      }
    }
    data_.set_unreachable_nodes(from, static_cast<u16>(blocked_mask));
  }
}

std::string EventColumns::pack(std::string_view metadata) {
  const auto rows = calls_ | std::views::values;
  data_.set_client_operations({rows.begin(), rows.end()});
  return data_.pack(metadata, {.kinds = kDemoEventKinds, .messages = sim::page::message_names()});
}

}  // namespace

void EventHistory::add(DemoEvent demo_event) {
  events_.push_back(std::move(demo_event));
  if (events_.size() <= capacity_) return;
  for (const auto& [node, state] : events_.front().states) initial_states_[node] = state;
  events_.pop_front();
}

std::string EventHistory::pack(std::size_t count, std::string_view metadata) const {
  const std::size_t first = events_.size() - std::min(count, events_.size());
  States starting_states = initial_states_;
  u32 nodes = starting_states.empty() ? 1 : starting_states.rbegin()->first;
  for (std::size_t at = 0; at < events_.size(); ++at) {
    nodes = std::max<u32>({nodes, events_[at].event.node, events_[at].event.peer});
    for (const auto& [node, state] : events_[at].states) {
      nodes = std::max(nodes, node);
      if (at < first) starting_states[node] = state;
    }
  }
  const u64 start_us = events_.empty() ? 0 : events_[first].event.microseconds;
  EventColumns columns{nodes, start_us};
  for (std::size_t at = first; at < events_.size(); ++at) {
    const DemoEvent& demo_event = events_[at];
    columns.add(demo_event);
    for (const auto& [node, state] : std::exchange(starting_states, {})) {
      columns.emit_state(node, state);
    }
    for (const auto& [node, state] : demo_event.states) columns.emit_state(node, state);
  }
  return columns.pack(fmt::format(R"({},"begins":{})", metadata, start_us));
}

}  // namespace snowflk::host::cli
