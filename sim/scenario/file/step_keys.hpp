// The keys that a step of a script may have, and the member of Step that holds the value of each.
//
// Parser, writer and schema read these tables: a new key is a row in step_keys.cpp and a member of
// Step. The keys that are verbs stand in verbs.hpp.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <variant>

#include "sim/scenario/scenario.hpp"
#include "sim/scenario/syntax/form.hpp"

namespace snowflk::sim::scenario {

using StepMember =
    std::variant<std::string Step::*, u64 Step::*, i64 Step::*, bool Step::*, Duration Step::*,
                 std::optional<u64> Step::*, std::optional<bool> Step::*,
                 std::vector<std::string> Step::*, std::vector<NodeRef> Step::*,
                 std::vector<LinkRef> Step::*, std::vector<Claim> Step::*>;

struct StepKey {
  std::string_view name;
  ValueShape shape;
  StepMember member;
  std::string_view means;  // a sentence without its full stop
};

/// "after" and "note", which any step may have.
std::span<const StepKey> keys_of_every_step();
/// The keys that may stand beside some verbs.
std::span<const StepKey> keys_beside_verbs();
/// REQUIRES: keys_beside_verbs() has one of this name.
const StepKey& key_beside_verb(std::string_view name);

/// Stores a checked value in its member. REQUIRES: step.verb and step.path are set.
void read_value(const StepKey& key, const Value& value, Step& step);
/// The value of a key as JSON.
std::string write_value(const StepKey& key, const Step& step);
/// False: the member has its default, so the key can be left out.
bool is_set(const StepKey& key, const Step& step);

}  // namespace snowflk::sim::scenario
