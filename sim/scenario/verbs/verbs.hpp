// The table of script verbs (step types). The parser, the writer, the schema and the runner are all
// driven by it.
// To add a verb, add an enumerator to Verb, and a table entry and a handler to a verbs_*.cpp file.
#pragma once

#include <algorithm>
#include <array>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/assert.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/scenario/verbs/step_keys.hpp"

namespace snowflk::sim::scenario {

/// The input to a verb's validation function.
struct StepParseContext {
  const Value& value;  // the step's JSON object
  const Step& step;
  const Names& names;  // names defined by earlier steps

  [[nodiscard]] bool has(std::string_view key) const { return value.find(key) != nullptr; }
  /// An error at this key, or at the step if it has no such key.
  [[nodiscard]] ParseError error(std::string_view key, std::string text) const;
  /// The error for a missing argument `key`; `alternative` names an accepted alternative.
  [[nodiscard]] ParseError missing_key_error(std::string_view key,
                                             std::string_view alternative = {}) const;
};

/// Whether an earlier step has given this name to a proposal.
inline bool is_proposal(const Names& names, std::string_view name) {
  return std::ranges::find(names.proposal_names, name) != names.proposal_names.end();
}

/// A fixed-capacity list of key names.
class KeyNames {
 public:
  constexpr KeyNames() = default;
  constexpr KeyNames(std::initializer_list<std::string_view> names) {
    for (const std::string_view name : names) add(name);
  }
  constexpr void add(std::string_view name) {
    SNOWFLK_ASSERT(count_ < names_.size());
    names_[count_++] = name;
  }
  [[nodiscard]] constexpr const std::string_view* begin() const { return names_.data(); }
  [[nodiscard]] constexpr const std::string_view* end() const { return names_.data() + count_; }
  [[nodiscard]] constexpr bool has(std::string_view name) const {
    return std::ranges::find(*this, name) != end();
  }

 private:
  std::array<std::string_view, 12> names_{};
  std::size_t count_ = 0;
};

constexpr bool always(const Step&) { return true; }
constexpr bool never(const Step&) { return false; }

/// The optional parts of the declaration of a verb.
struct VerbOptions {
  /// Where the value of the verb itself is stored.
  StepMember (*value)(Step& step) = field<&Step::nodes>;
  KeyNames needs = {};          // required arguments
  KeyNames optional_keys = {};  // optional arguments; verb_specs() adds "optional"
  /// Validation beyond the schema; may be null.
  std::optional<ParseError> (*validate)(const StepParseContext& text) = nullptr;
  bool (*is_fault)(const Step& step) = never;
  /// The prefix of the line printed before the step: "cut" gives "cut: 1 -> 2". If empty,
  /// `describe_step` formats the line; if that is null too, no line is printed.
  std::string_view story = {};
  std::string (*describe_step)(const RunState& run, const Step& step) = nullptr;
  /// The runner compares the world before and after the step, and reports it if nothing changed.
  bool must_change_world = false;
};

/// Executes a step. On a violation or a script error, sets run.violation and returns false.
using VerbHandler = bool (*)(RunState& run, const Step& step);

struct VerbSpec : VerbOptions {
  Verb verb = Verb::none;
  StepKey key;
  VerbHandler execute = nullptr;
  std::any (*default_args)() = nullptr;
};

/// Declares a verb whose steps carry `Args`; by default they have only targets.
template <class Args = std::monostate>
constexpr VerbSpec verb_spec(Verb verb, std::string_view name, const ValueShape& shape,
                             VerbHandler execute, std::string_view description,
                             const VerbOptions& options = {}) {
  return {options, verb, {name, shape, options.value, description}, execute, [] {
            return std::any{Args{}};
          }};
}

/// The definitions of all verbs except `none`, grouped by topic.
const std::vector<VerbSpec>& verb_specs();
/// Returns the definition of `verb`. REQUIRES: verb is not none.
const VerbSpec& row_of(Verb verb);

/// Returns the story line to print before `step`, or "" for none.
std::string step_story_line(const RunState& run, const Step& step);

/// The nodes that `step` names, in its order; "all" is every node.
std::vector<NodeId> nodes_of(const RunState& run, const Step& step);
/// Resolves the links of `step` to (sender, receiver) pairs.
std::vector<std::pair<NodeId, NodeId>> links_of(const RunState& run, const Step& step);
/// The first node that `step` names.
NodeId node_of(const RunState& run, const Step& step);
/// Format the step's targets for a story: "n1, n2 (old)", "all" or "1 -> 2".
std::string format_step_nodes(const RunState& run, const Step& step);
std::string format_step_links(const Step& step);

// The verb tables, by topic.
std::span<const VerbSpec> time_verb_specs();
std::span<const VerbSpec> message_verb_specs();
std::span<const VerbSpec> link_verb_specs();
std::span<const VerbSpec> process_verb_specs();
std::span<const VerbSpec> node_verb_specs();
std::span<const VerbSpec> disk_verb_specs();
// Only full nodes execute these, so they are in sim/systems/full/verbs. The parser knows all verbs.
std::span<const VerbSpec> directory_verb_specs();
std::span<const VerbSpec> membership_verb_specs();
std::span<const VerbSpec> disk_page_verb_specs();

/// Whether the message in `frame` passes all filters in `filter`. A filter on a field that the
/// message lacks never matches.
bool matches_message_filters(Bytes frame, const MessageArgs& filter);

/// Returns an error if the step filters on a field that its message type lacks.
std::optional<ParseError> validate_message_filters(const StepParseContext& parse_context);

/// Describes the filters, such as " of term 3 with entries"; empty if there are none.
std::string describe_message_filters(const MessageArgs& filter);

}  // namespace snowflk::sim::scenario
