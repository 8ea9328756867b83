// Scenario verbs for membership changes, leadership transfer and session calls. Each proposes a
// command with arguments that are known only at run time, such as directory and session ids.
#include <algorithm>
#include <array>
#include <sstream>

#include <fmt/format.h>

#include "core/node/membership/member_directories.hpp"
#include "core/wire/number.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/verbs.hpp"
#include "sim/systems/full/faults/replacement.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim::scenario {
namespace {

using MemberChangeList = std::vector<std::pair<std::string, NodeRef>>;

/// Parses text such as "promote 4 remove 1". Returns nullopt if it is invalid.
std::optional<MemberChangeList> parse_member_changes(const std::string& text) {
  MemberChangeList changes;
  std::istringstream words{text};
  for (std::string verb, node; words >> verb;) {
    const bool is_known_verb =
        verb == "add" || verb == "promote" || verb == "remove" || verb == "address";
    if (!is_known_verb || !(words >> node)) return std::nullopt;
    changes.emplace_back(verb, node_ref(node));
  }
  if (changes.empty() || changes.size() > machine::MemberChange::kChangesPerCommandMax) {
    return std::nullopt;
  }
  return changes;
}

bool propose_for_step(RunState& run, const Step& step, std::vector<std::string> words) {
  Step proposal = step;
  proposal.args<RequestArgs>().command = std::move(words);
  return row_of(Verb::propose).execute(run, proposal);
}

std::optional<ParseError> validate_change_step(const StepParseContext& text) {
  const auto changes = parse_member_changes(text.step.args<RequestArgs>().membership_change);
  const auto names_a_node = [&](const auto& change) {
    return !validate_node_ref(print(change.second), text.names);
  };
  if (changes && std::ranges::all_of(*changes, names_a_node)) return std::nullopt;
  return text.error(
      "change",
      fmt::format("expected add, promote, remove or address, each with a node from 1 to {}",
                  text.names.nodes));
}

bool do_change(RunState& run, const Step& step) {
  std::vector<std::string> words{"RAFT.CHANGE"};
  run.bindings.set_current_leader(run.world.leader());
  for (const auto& [verb, ref] : parse_member_changes(step.args<RequestArgs>().membership_change)
                                     .value_or(MemberChangeList{})) {
    const NodeId node = run.bindings.node(ref);
    if (node.nobody()) return run.mistake(step, kNoLeaderMessage);
    if (node.value > run.world.size()) return run.mistake(step, "the cluster has no such node");
    if (verb == "add" && !full_node(run.world, node).directories().has_stored_id()) {
      return run.mistake(step, fmt::format("{} has no directory yet: let it start and create its "
                                           "data directory before adding it",
                                           run.bindings.print(node)));
    }
    append_member_change_clause(run.world, verb, node, words);
  }
  return propose_for_step(run, step, std::move(words));
}

bool do_transfer(RunState& run, const Step& step) {
  Step request_step = step;
  request_step.nodes = step.args<RequestArgs>().transfer_via;
  return propose_for_step(run, request_step,
                          {"RAFT.TRANSFER", std::to_string(node_of(run, step).value)});
}

std::vector<std::string> session_call_words(const RequestArgs& request, std::string_view session) {
  std::vector<std::string> words{"SNOWFLK.CALL", std::string{session}};
  words.insert(words.end(), request.command.begin() + 1, request.command.end());
  return words;
}

std::optional<ParseError> validate_call_step(const StepParseContext& text) {
  const auto& request = text.step.args<RequestArgs>();
  if (request.command.empty() || !is_proposal(text.names, request.command.front())) {
    return text.error("call", "expected the name of the proposal that has opened the session");
  }
  const std::vector<std::string> words = session_call_words(request, "1");
  std::vector<std::byte> payload;
  const auto encoded = kv::service_of(text.names.type).encode(byte_views(words), payload);
  if (encoded) return std::nullopt;
  return text.error("call", fmt::format("the store refuses this call: {}", encoded.error().text));
}

bool do_call(RunState& run, const Step& step) {
  const auto& request = step.args<RequestArgs>();
  const History& history = run.world.history();
  const std::string_view reply =
      history.reply(history.operation(run.bindings.reply(request.command.front())));
  const i64 session = reply.starts_with(':')
                          ? wire::parse_integer(reply.substr(1, reply.size() - 3)).value_or(0)
                          : 0;
  if (session < 1) {
    return run.mistake(
        step, fmt::format("\"{}\" has opened no session: that proposal did not return a session id",
                          request.command.front()));
  }
  return propose_for_step(run, step, session_call_words(request, std::to_string(session)));
}

constexpr std::array kMembershipVerbRows{
    verb_spec<RequestArgs>(
        Verb::change, "change", kTextShape, do_change,
        "An operator requests a membership change: \"add 4\", or \"promote 4 remove 1\"",
        {.value = field<&RequestArgs::membership_change>,
         .optional_keys = {"to", "as"},
         .validate = validate_change_step}),
    verb_spec<RequestArgs>(Verb::transfer, "transfer", kNodeShape, do_transfer,
                           "An operator requests a leadership transfer to this node",
                           {.optional_keys = {"ask", "as"}}),
    verb_spec<RequestArgs>(
        Verb::call, "call", kScalarsShape, do_call,
        "A client sends a command in a session. Give the name of the proposal that opened the "
        "session, the call's sequence number, and the command: [\"s\", 1, \"INCR\", \"x\"]",
        {.value = field<&RequestArgs::command>,
         .optional_keys = {"to", "as"},
         .validate = validate_call_step}),
};

}  // namespace

std::span<const VerbSpec> membership_verb_specs() { return kMembershipVerbRows; }

}  // namespace snowflk::sim::scenario
