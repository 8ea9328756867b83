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

constexpr std::size_t kNodeCommand = std::variant_size_v<node::NodeEvent>;
constexpr std::size_t kOfRaft = std::variant_size_v<raft::Event>;

constexpr std::size_t kOfNodes = kNodeCommand + kOfRaft + std::variant_size_v<bitcask::Event>;

constexpr std::size_t kCountsPerWord = kNodesMax + 1;

/// The index of the event's name in event_words().
std::size_t place(const node::Event& event) {
  return std::visit(
      Overloaded{[](const node::NodeEvent& e) { return e.index(); },
                 [](const raft::Event& e) { return kNodeCommand + e.index(); },
                 [](const bitcask::Event& e) { return kNodeCommand + kOfRaft + e.index(); }},
      event);
}

/// Classifies a frame between different versions, as an index into `kCrossVersionEvents`. Returns
/// nullopt for other events, and for a frame that was rejected for an unrelated reason.
std::optional<std::size_t> cross_version_index(const StepRecord& record) {
  const auto* frame = std::get_if<FrameDelivered>(&record.what);
  if (frame == nullptr || (frame->ahead == 0 && !frame->foreign)) return std::nullopt;
  const auto fault = frame_rejection(record.effects->events);
  if (fault == wire::FrameFault::kind) return 2;
  if (fault == wire::FrameFault::version) return 3;
  if (fault) return std::nullopt;
  return frame->ahead > 0 ? 0 : 1;
}

}  // namespace

Tally::Tally() : counts_(event_words().size() * kCountsPerWord) {}

void Tally::observe(const StepRecord& record) {
  const auto add = [&](std::size_t word) {
    counts_[word * kCountsPerWord + record.node.value] += 1;
  };
  if (const auto of_versions = cross_version_index(record)) add(kOfNodes + *of_versions);
  for (const node::Event& event : record.effects->events) {
    add(place(event));
    if (const auto* won = event_if<raft::BecameLeader>(event)) {
      leaders_[won->term.value] |= 1U << (record.node.value - 1);
    }
  }
}

u64 Tally::count(std::string_view word, NodeId node) const {
  const auto words = event_words();
  const auto found = std::ranges::find(words, word);
  if (found == words.end()) return 0;
  const auto by_node = std::span{counts_}.subspan(
      static_cast<std::size_t>(found - words.begin()) * kCountsPerWord, kCountsPerWord);
  return node.nobody() ? std::reduce(by_node.begin(), by_node.end()) : by_node[node.value];
}

u64 Tally::elections_started(NodeId node) const {
  return count(raft::PreVoteStarted::kName, node) + count(raft::ElectionStarted::kName, node);
}

Tally::TermLeaders Tally::term_with_most_leaders() const {
  TermLeaders largest;
  for (const auto& [term, nodes] : leaders_) {
    const auto leaders = static_cast<u64>(std::popcount(nodes));
    if (leaders > largest.leaders) largest = TermLeaders{.leaders = leaders, .term = Term{term}};
  }
  return largest;
}

}  // namespace snowflk::sim::scenario
