#include "tools/cli/demo/moments.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include <fmt/format.h>

#include "sim/page/messages.hpp"

namespace snowflk::host::cli {
namespace {

constexpr std::array<std::string_view, 8> kMomentKinds{
    "process", "network", "disk", "step", "sends", "request_arrived", "returned", "time passes"};

/// Converts events and state changes to the viewer's columnar format.
class MomentColumns {
 public:
  MomentColumns(u32 nodes, u64 begins) : data_(nodes), shown_(nodes + 1), begins_(begins) {}

  void add(const Moment& moment);
  /// Records a node's state as of the most recently added event.
  void show(u32 node, const NodeState& state);
  std::string pack(std::string_view about);

 private:
  void show_log(u32 node, const NodeState& state);
  void show_files(u32 node, const Stored& stored);
  void show_cuts();

  sim::page::PageData data_;
  std::vector<std::optional<NodeState>> shown_;  // by node id
  std::map<u64, sim::page::CallRow> calls_;
  u64 begins_;
  u64 now_ = 0;
};

void MomentColumns::add(const Moment& moment) {
  sim::page::Event event = moment.event;
  now_ = event.microseconds;
  event.microseconds -= begins_;
  if (event.peer != 0) {
    // Only arrivals are sampled. Loopback latency is negligible, so add a send at the same time.
    data_.add({.microseconds = event.microseconds,
               .node = event.peer,
               .kind = static_cast<u8>(MomentKind::sent),
               .weight = sim::page::Weight::routine});
    event.before = 1;
  }
  const u32 number = data_.events() + 1;
  if (const auto call = calls_.find(moment.call); call != calls_.end()) {
    call->second.returned = number;
    call->second.outcome = static_cast<u8>(moment.outcome);
    event.before = number - call->second.invoked;
  } else if (moment.call != 0 && moment.outcome == sim::Outcome::pending) {
    calls_[moment.call] = {.invoked = number, .client = moment.client};
  }
  data_.add(event);
}

void MomentColumns::show(u32 node, const NodeState& state) {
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

void MomentColumns::show_log(u32 node, const NodeState& state) {
  const std::optional<NodeState>& shown = shown_[node];
  const u32 known = shown && shown->stored == state.stored ? shown->row.last : 0;
  u32 last = state.row.last;
  for (const TermStart& start : state.stored->terms) {
    const u32 first = std::max(start.first, known + 1);
    if (first <= last) data_.set_entry(node, first, start.term, last - first + 1);
    last = std::min(last, start.first - 1);
  }
}

void MomentColumns::show_files(u32 node, const Stored& stored) {
  std::vector<sim::page::FileSeen> files;
  files.reserve(stored.files.size());
  for (const bitcask::FileId file : stored.files) {
    const bool damaged = stored.damaged == file;
    files.push_back({.name = bitcask::file_name(file),
                     .damaged = damaged,
                     .entry = damaged ? stored.damaged_entry : 0});
  }
  data_.set_files(node, files);
}

void MomentColumns::show_cuts() {
  for (u32 from = 1; from < shown_.size(); ++from) {
    u32 to = 0;
    for (u32 other = 1; other < shown_.size(); ++other) {
      if (other == from || !shown_[from] || !shown_[other]) continue;
      if (shown_[from]->cut_off || shown_[other]->cut_off) to |= 1U << (other - 1);
    }
    data_.set_cut(from, static_cast<u16>(to));
  }
}

std::string MomentColumns::pack(std::string_view about) {
  const auto rows = calls_ | std::views::values;
  data_.set_calls({rows.begin(), rows.end()});
  return data_.pack(about, {.kinds = kMomentKinds, .messages = sim::page::message_names()});
}

}  // namespace

void Moments::add(Moment moment) {
  moments_.push_back(std::move(moment));
  if (moments_.size() <= most_) return;
  for (const auto& [node, state] : moments_.front().states) past_[node] = state;
  moments_.pop_front();
}

std::string Moments::pack(std::size_t count, std::string_view about) const {
  const std::size_t first = moments_.size() - std::min(count, moments_.size());
  States past = past_;
  u32 nodes = past.empty() ? 1 : past.rbegin()->first;
  for (std::size_t at = 0; at < moments_.size(); ++at) {
    nodes = std::max<u32>({nodes, moments_[at].event.node, moments_[at].event.peer});
    for (const auto& [node, state] : moments_[at].states) {
      nodes = std::max(nodes, node);
      if (at < first) past[node] = state;
    }
  }
  const u64 begins = moments_.empty() ? 0 : moments_[first].event.microseconds;
  MomentColumns columns{nodes, begins};
  for (std::size_t at = first; at < moments_.size(); ++at) {
    const Moment& moment = moments_[at];
    columns.add(moment);
    for (const auto& [node, state] : std::exchange(past, {})) columns.show(node, state);
    for (const auto& [node, state] : moment.states) columns.show(node, state);
  }
  return columns.pack(fmt::format(R"({},"begins":{})", about, begins));
}

}  // namespace snowflk::host::cli
