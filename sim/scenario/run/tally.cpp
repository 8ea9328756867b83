#include "sim/scenario/run/tally.hpp"

#include <algorithm>
#include <bit>
#include <numeric>
#include <variant>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"
#include "sim/scenario/syntax/words.hpp"

namespace snowflk::sim::scenario {
namespace {

constexpr std::size_t kNodeEventKinds = std::variant_size_v<node::NodeEvent>;
constexpr std::size_t kRaftEventKinds = std::variant_size_v<raft::Event>;

constexpr std::size_t kAllEventKinds =
    kNodeEventKinds + kRaftEventKinds + std::variant_size_v<bitcask::Event>;

constexpr std::size_t kCountsPerEvent = kHostsMax + 1;

/// The index of the event's name in countable_event_names().
std::size_t event_name_index(const node::Event& event) {
  return std::visit(Overloaded{[](const node::NodeEvent& e) { return e.index(); },
                               [](const raft::Event& e) { return kNodeEventKinds + e.index(); },
                               [](const bitcask::Event& e) {
                                 return kNodeEventKinds + kRaftEventKinds + e.index();
                               }},
                    event);
}

/// Classifies a frame between different versions, as an index into `kCrossVersionEvents`. Returns
/// nullopt for other events, and for a frame that was rejected for an unrelated reason.
std::optional<std::size_t> cross_version_index(const StepRecord& record) {
  const auto* frame = std::get_if<FrameDelivered>(&record.what);
  if (frame == nullptr || (frame->ahead == 0 && !frame->is_incompatible)) return std::nullopt;
  const auto fault = frame_rejection(record.effects->events);
  if (fault == wire::FrameFault::kind) return 2;
  if (fault == wire::FrameFault::version) return 3;
  if (fault) return std::nullopt;
  return frame->ahead > 0 ? 0 : 1;
}

}  // namespace

RunEventCounts::RunEventCounts() : counts_(countable_event_names().size() * kCountsPerEvent) {}

void RunEventCounts::observe(const StepRecord& record) {
  const auto add = [&](std::size_t word) {
    counts_[word * kCountsPerEvent + record.node.value] += 1;
  };
  if (const auto version_event = cross_version_index(record)) add(kAllEventKinds + *version_event);
  for (const node::Event& event : record.effects->events) {
    add(event_name_index(event));
    if (const auto* elected = get_event_if<raft::BecameLeader>(event)) {
      leaders_[elected->term.value] |= 1U << (record.node.value - 1);
    }
  }
}

u64 RunEventCounts::count(std::string_view word, NodeId node) const {
  const auto words = countable_event_names();
  const auto found = std::ranges::find(words, word);
  if (found == words.end()) return 0;
  const auto by_node = std::span{counts_}.subspan(
      static_cast<std::size_t>(found - words.begin()) * kCountsPerEvent, kCountsPerEvent);
  return node.nobody() ? std::reduce(by_node.begin(), by_node.end()) : by_node[node.value];
}

u64 RunEventCounts::elections_started(NodeId node) const {
  return count(raft::PreVoteStarted::kName, node) + count(raft::ElectionStarted::kName, node);
}

RunEventCounts::TermLeaders RunEventCounts::term_with_most_leaders() const {
  TermLeaders largest;
  for (const auto& [term, nodes] : leaders_) {
    const auto leaders = static_cast<u64>(std::popcount(nodes));
    if (leaders > largest.leaders) largest = TermLeaders{.leaders = leaders, .term = Term{term}};
  }
  return largest;
}

}  // namespace snowflk::sim::scenario
