// One sentence for each event, without its subject: "votes for n2 in term 3".
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sim/base/record.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/story/actor.hpp"

namespace snowflk::sim::story {

/// "n2".
std::string n(NodeId node);
/// "1.250000".
std::string seconds_text(i64 nanoseconds);

/// What happened to a node or to the world; empty: not worth a line.
std::string phrase(const Happening& happening);

/// What a node did; empty: not worth a line. `step` has all events of the same step, because one of
/// them may say more than another. `actor` is the node after the step.
std::string phrase(const node::Event& event, const Actor& actor, std::span<const node::Event> step);

/// A client's command, "SET x 1"; long values are shortened.
std::string phrase_command(const History& history, const Operation& operation);
/// Text of a scenario for a terminal: in lines of at most 100 columns, each with its end, and
/// without a control byte.
std::string wrapped(std::string_view text);
/// "OK", "\"1\"", "nil", as redis-cli prints it.
std::string phrase_reply(std::string_view resp);
/// The error with which a node refuses a request; empty if `reply` is no refusal.
std::string phrase_refusal(const node::Reply& reply);

}  // namespace snowflk::sim::story
