// The keys that a step may have, and the member that stores each.
//
// The parser, the writer and the schema read these tables. To add a key, add a StepKey to
// step_keys.cpp and a member to step_args.hpp. Verbs are declared separately: see verbs.hpp.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <variant>

#include "sim/scenario/step.hpp"
#include "sim/scenario/syntax/form.hpp"

namespace snowflk::sim::scenario {

/// Points to a member of a step or of its arguments.
using StepMember =
    std::variant<std::string*, u64*, i64*, bool*, Duration*, std::optional<u64>*,
                 std::optional<bool>*, std::vector<std::string>*, std::vector<NodeRef>*,
                 std::vector<LinkRef>*, std::vector<ScenarioExpectation>*>;

template <class Owner, class Member, class... Others>
StepMember member_of(Step& step, Member Owner::* member, Others... others) {
  if constexpr (sizeof...(others) > 0) {
    if (step.args_if<Owner>() == nullptr) return member_of(step, others...);
  }
  if constexpr (std::is_same_v<Owner, Step>) {
    return &(step.*member);
  } else {
    return &(step.args<Owner>().*member);
  }
}

/// Locates the value of a key. A key that several families of verbs share lists a member of each.
template <auto... kMembers>
StepMember field(Step& step) {
  return member_of(step, kMembers...);
}

struct StepKey {
  std::string_view name;
  ValueShape shape;
  StepMember (*member)(Step& step) = nullptr;
  std::string_view help_text;  // description, without a final period
};

/// "after" and "note", which any step may have.
std::span<const StepKey> common_step_keys();
/// The keys that are arguments of verbs.
std::span<const StepKey> argument_keys();
/// Looks up an argument key. REQUIRES: argument_keys() contains `name`.
const StepKey& argument_key(std::string_view name);

}  // namespace snowflk::sim::scenario
