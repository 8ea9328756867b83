// A shrinker pass that finds many needless steps with one run, by following causes back from the
// failure. Delta debugging needs a run for each of them, because they lie between needed steps.
#include <map>
#include <ranges>
#include <set>

#include "sim/base/user/user_frame.hpp"
#include "sim/engine/state/pack.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/search/rewrite/rewrites.hpp"
#include "sim/search/shrink/passes.hpp"

namespace snowflk::sim::search {
namespace {

/// Classifies inputs that changed nothing visible. Ignoring one kind also ignores the earlier ones.
enum class IdleInput : u8 { repeated_message, timer, none };

class CauseGraph final : public scenario::Watcher {
 public:
  explicit CauseGraph(const RecordedRun& recording)
      : run_(recording.scenario, recording.options, this) {
    static_cast<void>(execute_script(run_));
  }

  void event(const World& world, const StepRecord& record) override {
    if (!record.stepped || run_.steps_done == 0) return;
    const node::Effects& effects = *record.effects;
    const bool is_change =
        !effects.events.empty() || !effects.disk.empty() || !effects.replies.empty() ||
        world.host(record.node).description().notes(record).is_notable.value_or(false);
    NodeInput input{.event = record.event, .node = record.node, .step = run_.steps_done - 1};
    if (const auto* frame = std::get_if<FrameDelivered>(&record.what)) {
      input.sent_in_event = record.cause;
      const bool is_new =
          received_frames_.emplace(frame->from, record.node, frame_hash(record.bytes)).second;
      if (!is_new && !is_change) input.idle = IdleInput::repeated_message;
    } else if (std::holds_alternative<DeadlineReached>(record.what) && !is_change) {
      input.idle = IdleInput::timer;
    }
    inputs_.push_back(input);
  }

  /// The steps on which the final state of the nodes in the mask `observed_node_mask` does not
  /// depend. The node of the last input is always observed. Inputs up to the level
  /// `max_ignored_input` count only for the messages that they send.
  [[nodiscard]] std::vector<std::size_t> needless_steps(
      u32 observed_node_mask, std::optional<IdleInput> max_ignored_input) const {
    if (inputs_.empty()) return {};
    std::set<EventId> causes{inputs_.back().event};
    std::map<std::size_t, bool> is_needed;  // by step
    for (const NodeInput& input : inputs_ | std::views::reverse) {
      const bool affects_failure =
          causes.contains(input.event) ||
          ((observed_node_mask & node_mask_of(input.node)) != 0 && input.idle > max_ignored_input);
      is_needed[input.step] |= affects_failure;
      if (!affects_failure) continue;
      observed_node_mask |= node_mask_of(input.node);
      causes.insert(input.sent_in_event);
    }
    std::vector<std::size_t> steps;
    for (const auto& [step, needed] : is_needed) {
      if (!needed) steps.push_back(step);
    }
    return steps;
  }

 private:
  struct NodeInput {
    EventId event;
    NodeId node;
    std::size_t step = 0;
    EventId sent_in_event{};  // if it is a message
    IdleInput idle = IdleInput::none;
  };
  std::vector<NodeInput> inputs_;
  std::set<std::tuple<NodeId, NodeId, u64>> received_frames_;  // sender, receiver and hash
  scenario::RunState run_;
};

using RemovableStepSets = std::vector<std::vector<std::size_t>>;

/// Returns sets of steps to try removing, the most aggressive first. A checker may compare nodes
/// that never communicated, so each cut is also tried with all nodes observed.
RemovableStepSets removable_step_sets(const RecordedRun& recording) {
  const CauseGraph graph{recording};
  RemovableStepSets cuts;
  for (const auto max_ignored_input : std::array<std::optional<IdleInput>, 3>{
           IdleInput::timer, IdleInput::repeated_message, std::nullopt}) {
    for (const u32 observed_node_mask : {0U, ~0U}) {
      auto cut = graph.needless_steps(observed_node_mask, max_ignored_input);
      if (!cut.empty() && std::ranges::count(cuts, cut) == 0) cuts.push_back(std::move(cut));
    }
  }
  return cuts;
}

}  // namespace

void slice_by_causes(ShrinkState& best) {
  best.begin("removing steps unrelated to the failure");
  RemovableStepSets cuts;
  best.context().run_each(
      1, [&](u64) { return pack(removable_step_sets(*best)); },
      [&](const SeedResult& result) {
        if (result.status == RunStatus::finished) cuts = unpack<RemovableStepSets>(result.text);
        return false;
      });
  best.adopt_first_reproducing(cuts.size(), [&](u64 index) {
    RecordedRun sliced = *best;
    remove_steps_keeping_waits(sliced, cuts[index]);
    return sliced;
  });
}

}  // namespace snowflk::sim::search
