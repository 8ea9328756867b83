// The story's wording for each event. Phrases omit the subject, as in "votes for n2 in term 3".
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sim/base/record.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/report/story/actor.hpp"

namespace snowflk::sim::story {

/// Formats a node id: "n2".
std::string n(NodeId node);
/// Formats a time as seconds: "1.250000".
std::string seconds_text(i64 nanoseconds);

/// Describes a simulator event, such as a fault. Returns "" if the story omits it.
std::string phrase(const EventPayload& payload);

/// Describes an event that a node emitted. Returns "" if the story omits it. `step` holds all
/// events of the same step, so that redundant ones can be omitted. `actor` is the node after the
/// step.
std::string phrase(const node::Event& event, const Actor& actor, std::span<const node::Event> step);

/// Makes `text` printable and wraps it at 100 columns. Every line ends with a newline.
std::string wrap_to_columns(std::string_view text);
/// Formats a RESP reply like redis-cli: "OK", "\"1\"", "nil".
std::string format_resp_reply(std::string_view resp);
/// Returns the error message if `reply` rejects the request, else "".
std::string rejection_message(const node::Reply& reply);

}  // namespace snowflk::sim::story
