#include "tools/cli/demo/event_history.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include <fmt/format.h>

#include "sim/page/messages.hpp"

namespace snowflk::host::cli {
namespace {

constexpr std::array<std::string_view, 8> kDemoEventKinds{
    "process", "network", "disk", "step", "sends", "request_arrived", "returned", "time passes"};

/// Converts events and state changes to the viewer's columnar format.
class EventColumns {
 public:
  EventColumns(u32 nodes, u64 begins) : data_(nodes), shown_(nodes + 1), begins_(begins) {}

  void add(const DemoEvent& demo_event);
  /// Records a node's state as of the most recently added event.
  void show(u32 node, const NodeState& state);
  std::string pack(std::string_view about);

 private:
  void show_log(u32 node, const NodeState& state);
  void show_files(u32 node, const DiskSummary& stored);
  void show_cuts();

  sim::page::PageData data_;
  std::vector<std::optional<NodeState>> shown_;  // by node id
  std::map<u64, sim::page::CallRow> calls_;
  u64 begins_;
  u64 now_ = 0;
};

void EventColumns::add(const DemoEvent& demo_event) {
  sim::page::Event event = demo_event.event;
  now_ = event.microseconds;
  event.microseconds -= begins_;
  if (event.peer != 0) {
    // Only arrivals are sampled. Loopback latency is negligible, so add a send at the same time.
    data_.add({.microseconds = event.microseconds,
               .node = event.peer,
               .kind = static_cast<u8>(DemoEventKind::sent),
               .weight = sim::page::Weight::routine});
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

void EventColumns::show(u32 node, const NodeState& state) {
  std::optional<NodeState>& shown = shown_[node];
  data_.set_node(node, state.row);
  show_log(node, state);
  if (!shown || shown->election != state.election) {
    data_.set_timer(node, state.election > now_ ? state.election - now_ : 0);
  }
  if (!shown || shown->stored != state.stored) show_files(node, *state.stored);
  const bool links_change = !shown || shown->cut_off != state.cut_off;
  shown = state;
  if (links_change) show_cuts();
}

void EventColumns::show_log(u32 node, const NodeState& state) {
  const std::optional<NodeState>& shown = shown_[node];
  const u32 known = shown && shown->stored == state.stored ? shown->row.last : 0;
  u32 last = state.row.last;
  for (const TermStart& start : state.stored->terms) {
    const u32 first = std::max(start.first, known + 1);
    if (first <= last) data_.set_entry(node, first, start.term, last - first + 1);
    last = std::min(last, start.first - 1);
  }
}

void EventColumns::show_files(u32 node, const DiskSummary& stored) {
  std::vector<sim::page::DisplayedFile> files;
  files.reserve(stored.files.size());
  for (const bitcask::FileId file : stored.files) {
    const bool damaged = stored.damaged == file;
    files.push_back({.name = bitcask::file_name(file),
                     .damaged = damaged,
                     .entry = damaged ? stored.damaged_entry : 0});
  }
  data_.set_files(node, files);
}

void EventColumns::show_cuts() {
  for (u32 from = 1; from < shown_.size(); ++from) {
    u32 to = 0;
    for (u32 other = 1; other < shown_.size(); ++other) {
      if (other == from || !shown_[from] || !shown_[other]) continue;
      if (shown_[from]->cut_off || shown_[other]->cut_off) to |= 1U << (other - 1);
    }
    data_.set_cut(from, static_cast<u16>(to));
  }
}

std::string EventColumns::pack(std::string_view about) {
  const auto rows = calls_ | std::views::values;
  data_.set_calls({rows.begin(), rows.end()});
  return data_.pack(about, {.kinds = kDemoEventKinds, .messages = sim::page::message_names()});
}

}  // namespace

void EventHistory::add(DemoEvent demo_event) {
  events_.push_back(std::move(demo_event));
  if (events_.size() <= capacity_) return;
  for (const auto& [node, state] : events_.front().states) initial_states_[node] = state;
  events_.pop_front();
}

std::string EventHistory::pack(std::size_t count, std::string_view about) const {
  const std::size_t first = events_.size() - std::min(count, events_.size());
  States past = initial_states_;
  u32 nodes = past.empty() ? 1 : past.rbegin()->first;
  for (std::size_t at = 0; at < events_.size(); ++at) {
    nodes = std::max<u32>({nodes, events_[at].event.node, events_[at].event.peer});
    for (const auto& [node, state] : events_[at].states) {
      nodes = std::max(nodes, node);
      if (at < first) past[node] = state;
    }
  }
  const u64 begins = events_.empty() ? 0 : events_[first].event.microseconds;
  EventColumns columns{nodes, begins};
  for (std::size_t at = first; at < events_.size(); ++at) {
    const DemoEvent& demo_event = events_[at];
    columns.add(demo_event);
    for (const auto& [node, state] : std::exchange(past, {})) columns.show(node, state);
    for (const auto& [node, state] : demo_event.states) columns.show(node, state);
  }
  return columns.pack(fmt::format(R"({},"begins":{})", about, begins));
}

}  // namespace snowflk::host::cli
