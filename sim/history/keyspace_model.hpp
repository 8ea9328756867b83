// The reference model of the commands that need more than the values of their own keys: deadlines,
// transactions, lists of keys. It runs the others too, through model.hpp.
//
// It shares three things with the machine, which a test compares with a real Redis instead: the
// errors for bad arguments, the sum of INCRBYFLOAT, and the matching of patterns.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/history/model.hpp"

namespace snowflk::sim {

/// Fills in `command` if its words are such a command. False: they are not.
bool parse_keyspace_command(Command& command);
/// Makes it a Verb::refused if a server does not take its words. Returns whether it did.
bool refuse_bad_arguments(Command& command);

/// Applies any command to `keys`, and appends its reply to `out`. Where the reply has a number that
/// only the log could tell, it has a question mark instead.
void run_on_keyspace(const Command& command, ModelKeyspace& keys, std::string& out);
/// Whether `recorded` is the reply `expected`, with any number from 0 on for each question mark.
bool reply_fits(std::string_view expected, std::string_view recorded);

/// WATCH does not distinguish keys for which this is equal.
u64 watch_hash_of(std::string_view key);
/// The slot of `key` in the table of WATCH, as docs/build-on/FORMAT.md has it.
u64 watch_slot_of(std::string_view key);

}  // namespace snowflk::sim
