// Message filters beyond type and link: term, last entry, presence of entries, and success.
#pragma once

#include <optional>
#include <string>

#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {

/// Whether the message in `frame` has all traits that a step asks for. False if the step asks for a
/// trait that this type of message lacks.
bool has_traits(Bytes frame, const MessageArgs& wanted);

/// The error in a step that asks for a trait which its type of messages never has.
std::optional<ParseError> wrong_traits(const StepText& text);

/// " of term 3, with entries"; empty if the step asks for none.
std::string phrase_traits(const MessageArgs& wanted);

}  // namespace snowflk::sim::scenario
