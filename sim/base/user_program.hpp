// What the simulator needs to know about a user's Raft or store. `code` is null for a built-in
// system.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/base/types.hpp"

namespace snowflk {
struct AnyProtocol;
}

namespace snowflk::sim {

/// How a run can expose state that a user's nodes keep in global variables.
enum class Isolation : u8 {
  none,
  processes,    // Each start of a node gets a new process.
  input_replay  // Nodes are periodically rebuilt by replaying all their inputs.
};
Isolation isolation_of(const AnyProtocol* code);

/// Returns false if copying a node requires replaying all of its inputs.
bool copies_cheaply(const AnyProtocol* code);
/// The names of the message types. Empty if the nodes use those of core/wire.
std::span<const std::string> custom_message_names(const AnyProtocol* code);
/// The coverage states that a store declares. Null for anything but a store.
const std::vector<std::string>* declared_states(const AnyProtocol* code);

}  // namespace snowflk::sim
