// Message filters beyond type and link: term, last entry, presence of entries, and success.
#pragma once

#include <optional>
#include <string>

#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {

/// Whether the message in `frame` passes all filters in `wanted`. A filter on a field that the
/// message lacks never matches.
bool has_traits(Bytes frame, const MessageArgs& wanted);

/// Returns an error if the step filters on a field that its message type lacks.
std::optional<ParseError> validate_traits(const StepText& text);

/// Describes the filters, such as " of term 3 with entries"; empty if there are none.
std::string phrase_traits(const MessageArgs& wanted);

}  // namespace snowflk::sim::scenario
