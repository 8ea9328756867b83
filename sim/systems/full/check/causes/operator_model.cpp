#include "sim/systems/full/check/causes/operator_model.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>

#include <fmt/format.h>

#include "core/node/membership/versions.hpp"
#include "core/node/node.hpp"
#include "sim/checkers/history/linearizability.hpp"

namespace snowflk::sim {
namespace {

bool is_word(std::string_view word, std::string_view lower_case) {
  return std::ranges::equal(
      word, lower_case, [](unsigned char one, char other) { return std::tolower(one) == other; });
}

u64 number_of(std::string_view word) {
  u64 number = 0;
  std::from_chars(word.data(), word.data() + word.size(), number);
  return number;
}

ModelMembers model_of(const raft::Configuration& configuration) {
  const raft::Configuration settled = configuration.after_joint();
  ModelMembers members{.by_id = {}, .highest_id = settled.highest().value};
  for (const raft::Member& member : settled.members()) {
    members.by_id[member.id.value] = {.is_voter = member.is_voter, .address = member.address};
  }
  return members;
}

/// Executes the first clause of `words` and removes it. Returns false if it is invalid. Repeating a
/// clause has no effect.
bool execute_clause(std::span<const std::string_view>& words, ModelMembers& members) {
  const std::string_view verb = words[0];
  const std::size_t length = is_word(verb, "add") ? 4 : is_word(verb, "address") ? 3 : 2;
  if (words.size() < length) return false;
  const u64 id = number_of(words[1]);
  const std::string address{words[length - 1]};
  words = words.subspan(length);
  if (is_word(verb, "remove")) return members.by_id.erase(id) != 0 || id <= members.highest_id;
  const auto member = members.by_id.find(id);
  if (member == members.by_id.end()) {
    if (!is_word(verb, "add") || id <= members.highest_id) return false;
    members.highest_id = id;
    members.by_id[id] = {.is_voter = false, .address = address};
    return true;
  }
  if (is_word(verb, "promote")) member->second.is_voter = true;
  if (is_word(verb, "address")) member->second.address = address;
  return true;
}

/// The members after `operation`, or nullopt if it is not a valid RAFT.CHANGE.
std::optional<ModelMembers> execute(const History& history, const Operation& operation,
                                    ModelMembers members) {
  if (!is_word(history.word(operation, 0), "raft.change")) return std::nullopt;
  std::vector<std::string_view> words;
  history.words(operation, words);
  for (auto rest = std::span<const std::string_view>{words}.subspan(1); !rest.empty();) {
    if (!execute_clause(rest, members)) return std::nullopt;
  }
  const auto is_voter = [](const auto& member) { return member.second.is_voter; };
  return std::ranges::any_of(members.by_id, is_voter) ? std::optional{members} : std::nullopt;
}

bool names_other_target(const History& history, const Operation& transfer) {
  const std::string_view reply = history.reply(transfer);
  return transfer.word_count == 2 && reply.starts_with(':') &&
         number_of(reply.substr(1)) != number_of(history.word(transfer, 1));
}

/// Whether any RAFT.GIVEUP so far has named all of `members`. A session call may wrap the command.
bool were_given_up(const History& history, std::span<const NodeId> members) {
  std::vector<std::string_view> words;
  return std::ranges::any_of(history.operations(), [&](const Operation& operation) {
    history.words(operation, words);
    const auto name = std::ranges::find_if(
        words, [](std::string_view word) { return is_word(word, "raft.giveup"); });
    return std::ranges::all_of(members, [&](NodeId member) {
      return std::ranges::find(name, words.end(), member.value, number_of) != words.end();
    });
  });
}

Violation wrong_reply(const History& history, OperationId id, std::string_view what) {
  Violation violation =
      violation_of("operator_model", fmt::format("{}, but {}", describe(history, id), what));
  violation.site.operations = {id};
  return violation;
}

}  // namespace

void OperatorModel::observe(const StepView& view, u64 preloaded_entry_count) {
  if (view.role == raft::Role::leader) {
    const raft::Configuration* previous = nullptr;
    for (const auto& [index, configuration] : view.log->configurations()) {
      const std::pair key{index, view.log->term_at(index)};
      if (index.value > preloaded_entry_count && !appended_changes_.contains(key)) {
        const raft::Configuration founders{view.state->options().voters};
        appended_changes_[key] = {.index = index,
                                  .before = model_of(previous != nullptr ? *previous : founders),
                                  .after = model_of(configuration)};
      }
      previous = &configuration;
    }
  }
  if (appended_changes_.empty()) return;
  for_each_event(view, [&](const node::Applied& applied) {
    const auto appended = appended_changes_.find({applied.index, applied.term});
    if (appended == appended_changes_.end()) return;
    if (!changes_.empty() && changes_.back().index >= applied.index) return;
    changes_.push_back(appended->second);
    changes_.back().client_events = view.client_events;
  });
}

Finding OperatorModel::observe_versions(const History& history, const StepView& view) {
  if (view.booted) {
    u16& newest = newest_version_run_[view.node.value - 1];
    newest = std::max(newest, view.state->options().version);
  }
  u16 proposed = 0;
  for_each_event(
      view,
      [&](const node::VersionActivated& it) {
        activations_.emplace(it.version, view.client_events);
      },
      [&](const raft::EntriesAppended& entries) {
        if (view.role != raft::Role::leader) return;
        for (u64 at = entries.first.value; at < entries.first.value + entries.count; ++at) {
          proposed = std::max(proposed, raft::version_of(view.log->entry(LogIndex{at}).kind));
        }
      });
  if (proposed == 0) return std::nullopt;
  std::vector<NodeId> outdated = view.raft->configuration().ids();
  std::erase_if(outdated, [&](NodeId id) {
    return id.value <= kNodesMax && newest_version_run_[id.value - 1] >= proposed;
  });
  if (outdated.empty() || were_given_up(history, outdated)) return std::nullopt;
  return make_step_violation(view, "operator_model",
                             fmt::format("activates protocol version {} without {}, although no "
                                         "RAFT.GIVEUP has asked for that",
                                         proposed, node::text_of(outdated)));
}

bool OperatorModel::could_make(const History& history, const Operation& operation,
                               const Change& change) {
  const bool was_refused =
      operation.outcome == Outcome::failed || history.reply(operation).starts_with('-');
  return !was_refused && operation.invoked_event < change.client_events &&
         operation.returned_event >= change.client_events &&
         execute(history, operation, change.before) == change.after;
}

Finding OperatorModel::check(const History& history, CheckedProperties& checked) const {
  for (const Change& change : changes_) {
    checked.note("operator_model");
    const auto made_it = [&](const Operation& it) { return could_make(history, it, change); };
    // The entry that ends a joint configuration changes nothing that the operator sees.
    if (change.before == change.after || std::ranges::any_of(history.operations(), made_it)) {
      continue;
    }
    return violation_of("operator_model",
                        fmt::format("entry {} changes the members in a way that no RAFT.CHANGE "
                                    "command has asked for",
                                    change.index.value));
  }
  for (u32 at = 0; at < history.operations().size(); ++at) {
    const Operation& operation = history.operations()[at];
    if (operation.outcome != Outcome::ok || history.reply(operation).starts_with('-')) continue;
    const std::string_view name = history.word(operation, 0);
    if (is_word(name, "raft.transfer") || is_word(name, "raft.giveup")) {
      checked.note("operator_model");
    }
    if (is_word(name, "raft.transfer") && names_other_target(history, operation)) {
      return wrong_reply(history, {at}, "it names another member");
    }
    const auto happened_during_it = [&](const auto& activation) {
      return operation.invoked_event < activation.second &&
             operation.returned_event >= activation.second;
    };
    if (is_word(name, "raft.giveup") && std::ranges::none_of(activations_, happened_during_it)) {
      return wrong_reply(history, {at}, "no protocol version was activated");
    }
    const auto is_result = [&](const Change& it) { return could_make(history, operation, it); };
    if (is_word(name, "raft.change") && std::ranges::none_of(changes_, is_result)) {
      return wrong_reply(history, {at}, "no committed entry has made that change");
    }
  }
  return std::nullopt;
}

Finding check_change_refusals(const World& world, const StepView& view,
                              const NodeTimeline& timeline) {
  if (view.role != raft::Role::leader || !view.received_frame.empty() ||
      view.raft->configuration_index() != timeline.previous_configuration_index()) {
    return std::nullopt;
  }
  constexpr std::string_view kReasonsInModel[] = {"ERR there is no ", "ERR the id of a new member ",
                                                  "ERR a cluster needs a voter"};
  for (const node::Reply& reply : view.replies) {
    const std::string_view text = node_error_text(reply.reply);
    const auto starts_text = [&](std::string_view reason) { return text.starts_with(reason); };
    if (std::ranges::none_of(kReasonsInModel, starts_text)) continue;
    const NodeTimeline::Request* request = timeline.request_of(reply);
    if (request == nullptr ||
        !execute(world.history(), world.history().operation(request->operation),
                 model_of(view.raft->configuration()))) {
      continue;
    }
    return make_step_violation(view, "operator_model",
                               fmt::format("refuses a valid membership change: {}", text));
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
