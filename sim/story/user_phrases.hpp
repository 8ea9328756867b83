// What stories and pages say of a user's Raft. The simulator sees what it does, but never why.
#pragma once

#include <string>
#include <vector>

#include "sim/base/record.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/story/actor.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim::story {

/// The fields of the message, as the Raft itself describes them. The text may be empty.
std::string described(const AnyProtocol& raft, const UserMessage& message);

// These are all empty unless the actor runs a user's Raft.
/// "gets request_vote from n2: term 3", if the step took a message.
std::string message_in_step(const StepRecord& record, const Actor& actor);
/// "prints: ..." for each line on a program's standard error.
std::vector<std::string> printed_in(const StepRecord& record, const Actor& actor);
/// Why the Raft can take no further step, if that is so.
std::string end_in_step(const StepRecord& record, const Actor& actor);
/// The phrase for an event whose usual phrase gives a reason.
std::string without_reason(const raft::Event& event, const Actor& actor);

}  // namespace snowflk::sim::story
