// What a node of a user's store does, in words.
#pragma once

#include "sim/base/record.hpp"
#include "sim/story/actor.hpp"

namespace snowflk::sim::story {

/// Whether a store has done more in this step than take a timer, and get and send messages.
bool store_acts(const StepRecord& record, const Actor& actor);
/// Unless it tells `all`, it has only starts and new labels.
std::vector<std::string> store_phrases(const StepRecord& record, const Actor& actor, bool all);
/// As phrase(what), but it knows the clock of a store.
std::string phrase_fault(const Happening& what, const Actor& actor);

}  // namespace snowflk::sim::story
