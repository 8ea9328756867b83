#include "sim/systems/full/check/state/user_type_rules.hpp"

#include <fmt/format.h>

#include "core/kv/service.hpp"
#include "core/node/node.hpp"
#include "core/typed/reply_encoder.hpp"
#include "core/typed/typed_service.hpp"
#include "sim/base/text/command_text.hpp"
#include "sim/base/user/watchdog.hpp"
#include "sim/checkers/clients/typed_replay.hpp"
#include "sim/checkers/history/linearizability.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/full/check/state/keydir_matches_map.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

/// Describes the first differing field, e.g. ": field total is 5 on node 1, and 6 on node 2".
/// `reference_label` and `actual_label` label the two states.
std::string describe_state_difference(const AnyMachine& reference,
                                      const std::string& reference_label, const AnyMachine& actual,
                                      const std::string& actual_label) {
  constexpr std::size_t kFieldBytesShown = 60;
  std::vector<std::string> reference_fields;
  std::vector<std::string> actual_fields;
  reference.show(reference_fields);
  actual.show(actual_fields);
  for (std::size_t at = 0; at + 1 < reference_fields.size(); at += 2) {
    if (reference_fields[at + 1] == actual_fields[at + 1]) continue;
    return fmt::format(": field {} is {} {}, and {} {}", reference_fields[at],
                       reference_fields[at + 1].substr(0, kFieldBytesShown), reference_label,
                       actual_fields[at + 1].substr(0, kFieldBytesShown), actual_label);
  }
  return ": the fields look equal, but their elements are stored in another order";
}

/// Describes an entry for messages, e.g. "entry 17, add 5".
std::string entry_text(const node::Node& node, LogIndex index) {
  std::string text = "entry " + std::to_string(index.value);
  const AnyType& type = *kv::service_of(node.options().type).type();
  const auto payload = node.store().payload(index);
  const auto call = payload ? typed::decode_call(type, *payload) : std::nullopt;
  if (!call) return text;
  return text + ", " + typed::phrase(type, *call);
}

}  // namespace

Finding UserStateEqualityChecker::observe(const StepView& view) {
  // During recovery the applied index passes through older snapshots whose state is never loaded.
  if (view.state == nullptr || view.state->phase() != node::Phase::running) return std::nullopt;
  const AnyMachine* const machine = view.state->replica().machine().typed();
  const u64 index = view.applied.value;
  if (machine == nullptr || index == 0) return std::nullopt;
  recent_states_.resize(kRecentStatesMax);
  SavedState& earlier_state = recent_states_[index % kRecentStatesMax];
  if (earlier_state.index > index) return std::nullopt;
  std::string serialized_state;
  machine->save(serialized_state);
  if (earlier_state.index < index) {
    earlier_state = {
        .index = index, .node = view.node, .serialized_state = std::move(serialized_state)};
    return std::nullopt;
  }
  if (earlier_state.serialized_state == serialized_state) return std::nullopt;
  const auto reference = machine->clone();
  const bool loaded = reference->load(earlier_state.serialized_state);
  // A node applies an entry again when it has restarted.
  const bool same_node = earlier_state.node == view.node;
  const std::string first_label =
      "on node " + text_of(earlier_state.node) + (same_node ? " before its restart" : "");
  const std::string second_label =
      same_node ? "after the restart" : "on node " + text_of(view.node);
  const std::string subject =
      same_node ? fmt::format("the states of node {} before and after a restart", view.node.value)
                : fmt::format("replicas {} and {}", earlier_state.node.value, view.node.value);
  return violation_of(
      "equal_states",
      subject + " differ after " + entry_text(*view.state, view.applied) +
          (loaded ? describe_state_difference(*reference, first_label, *machine, second_label)
                  : std::string{}));
}

Finding compare_typed_states(const World& world, const SessionlessRun& sessionless_run) {
  const CommittedLog& log = sessionless_run.log();
  TypedReplay replay{sessionless_run.history(), kv::service_of(world.options().type),
                     TypedReplay::ReloadMode::without_reloads};
  for (u32 id = 1; id <= world.size(); ++id) {
    const node::Node& node = full_node(world, NodeId{id});
    if (!world.is_up(NodeId{id}) || node.raft() == nullptr) continue;
    const u64 applied = node.applied_index().value;
    // The replay fails on an entry that no client sent, which the history checker reports.
    if (!replay.advance_to(log, applied)) return std::nullopt;
    const AnyMachine& reference = replay.state_after(applied);
    if (const auto* const records = reference.records()) {
      const Model::Map map{records->begin(), records->end()};
      const Instant now{world.now().value};
      if (Finding finding = keydir_matches_map(world.host(NodeId{id}), map, now)) return finding;
      continue;
    }
    const AnyMachine& actual = *node.replica().machine().typed();
    std::string expected;
    std::string serialized_state;
    reference.save(expected);
    actual.save(serialized_state);
    if (expected == serialized_state) continue;
    return violation_of(
        "equal_states",
        "replica " + std::to_string(id) + " differs from a replay of its log after " +
            entry_text(node, node.applied_index()) +
            describe_state_difference(reference, "in the replay", actual, "on the replica") +
            ". Does apply() depend on an address, a clock or a random number?");
  }
  return std::nullopt;
}

namespace {

/// Describes a log position for messages, e.g. "after entry 17 (add 5)".
std::string describe_log_position(const TypedReplay& replay, const kv::Service& service,
                                  u64 entries) {
  if (entries == 0) return "before the first entry";
  const u32 payload_class = replay.payload_class_of(entries - 1);
  if (const machine::TypeSwitch* const type_switch = replay.version_switch_at(entries - 1)) {
    return fmt::format("after entry {} (the switch to version {})", entries, type_switch->version);
  }
  if (payload_class == TypedReplay::kNoClass) return fmt::format("after entry {}", entries);
  return fmt::format("after entry {} ({})", entries,
                     format_payload(&service, replay.classes()[payload_class].payload));
}

}  // namespace

Finding check_user_invariant(const SessionlessRun& sessionless_run, const kv::Service& service) {
  constexpr std::size_t kRuleBytesMax = 1000;
  TypedReplay replay{sessionless_run.history(), service, TypedReplay::ReloadMode::without_reloads};
  for (u64 entries = 0; entries <= sessionless_run.log().entries().size(); ++entries) {
    if (!replay.advance_to(sessionless_run.log(), entries)) {
      return std::nullopt;  // The history checker reports the unknown entry.
    }
    const AnyMachine& state = replay.state_after(entries);
    const std::string position_text = describe_log_position(replay, service, entries);
    const UserHook hook{"check(), " + position_text};
    const auto rule = state.broken_rule();
    if (!rule) continue;
    return violation_of("invariant", fmt::format("{}::check() fails {}: {}", service.name(),
                                                 position_text, rule->substr(0, kRuleBytesMax)));
  }
  return std::nullopt;
}

Finding check_errors_change_nothing(const SessionlessRun& sessionless_run,
                                    const kv::Service& service) {
  TypedReplay replay{sessionless_run.history(), service, TypedReplay::ReloadMode::without_reloads};
  for (u64 entry = 0; entry < sessionless_run.log().entries().size(); ++entry) {
    if (!replay.advance_to(sessionless_run.log(), entry + 1)) {
      return std::nullopt;  // The history checker reports the unknown entry.
    }
    const std::string& reply = replay.reply(entry);
    if (!reply.starts_with('-') || reply.contains(typed::kReplyTooLargeText)) continue;
    std::string before;
    std::string after;
    replay.state_after(entry).save(before);
    replay.state_after(entry + 1).save(after);
    if (before == after) continue;
    return violation_of(
        "errors_change_nothing",
        fmt::format("the state of {} has changed {}, although apply() threw {}. Changes are not "
                    "rolled back: validate the command before changing anything",
                    service.name(), describe_log_position(replay, service, entry + 1),
                    reply_text(reply)));
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
