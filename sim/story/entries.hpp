// Describes log entries.
#pragma once

#include <string>

#include "sim/story/actor.hpp"

namespace snowflk::sim::story {

/// Describes an entry: "no-op", or its command read from memory or disk ("command" if unreadable).
/// REQUIRES: `actor` is running Raft and has the entry.
std::string describe_log_entry(const Actor& actor, LogIndex index);
/// Describes a range of entries, such as "entries 3 to 4: no-op, SET x \"1\"". Long ranges are
/// elided. REQUIRES: `actor` is running Raft and has the entries.
std::string describe_log_entries(const Actor& actor, LogIndex first, LogIndex last);

}  // namespace snowflk::sim::story
