// Helpers for inspecting and creating script steps, shared by the shrinker's passes.
#pragma once

#include <string_view>
#include <vector>

#include "sim/search/recording/recorder.hpp"

namespace snowflk::sim::search {

inline scenario::Step step_of(scenario::Verb verb, u32 node, VirtualTime at) {
  scenario::Step step{verb};
  step.nodes.push_back(scenario::NodeRef{.number = node, .name = {}});
  step.not_before = at;
  return step;
}

inline bool is_verb_at_node(const scenario::Step& step, scenario::Verb verb, u32 node) {
  return step.verb == verb && !step.nodes.empty() && step.nodes[0].number == node;
}

/// Returns true if the verb kills a node's process or cuts its power.
inline bool is_crash_verb(scenario::Verb verb) {
  using scenario::Verb;
  return verb == Verb::crash || verb == Verb::power_cut || verb == Verb::upgrade;
}

inline bool is_delivery_step(const scenario::Step& step) {
  using scenario::Verb;
  return step.verb == Verb::deliver || step.verb == Verb::duplicate || step.verb == Verb::exchange;
}

/// The message type that the step selects; empty if its verb has none.
inline std::string_view message_type(const scenario::Step& step) {
  const auto* message = step.args_if<scenario::MessageArgs>();
  return message == nullptr ? std::string_view{} : message->type;
}

/// Returns true if the step refers to `node`, directly or as an endpoint of a link.
bool involves_node(const scenario::Step& step, u32 node);

/// The number of steps that complete a disk operation of `node`.
u64 count_disk_completions(const RecordedRun& recording, u32 node);
u64 count_steps(const RecordedRun& recording, scenario::Verb verb);
bool has_scripted_disk_steps(const RecordedRun& recording);
/// Returns true if events of the kind `event_kind`, such as "reads", are scripted from the start.
bool is_scripted_from_start(const RecordedRun& recording, std::string_view event_kind);

/// The positions of all steps other than deliveries and requests, and both ends of the schedule.
std::vector<std::size_t> phase_boundaries(const RecordedRun& recording);

}  // namespace snowflk::sim::search
