// The program's side of step_protocol.hpp.
//
// The process starts the program as usual, up to the first call whose result could differ between
// runs. There it becomes the launcher, and forks a copy of itself for each node. So an interpreter
// loads its modules only once.
#pragma once

#include <sys/stat.h>

#include <optional>
#include <string_view>

#include "sim/host/maelstrom/step_protocol.hpp"

namespace snowflk::maelstrom::preload {

/// Whether standard input and output lead to the simulator. This is false for the helper programs
/// of a shell script.
bool has_simulator_pipes();
/// Whether this process is a node, and no longer the one that may become the launcher.
bool is_node();
/// Serves as the launcher, and returns only in its children. REQUIRES: there is one thread.
void fork_nodes();

/// Returns the kind of record for data written to this file, if it is standard output or error.
std::optional<RecordKind> output_kind_of(const struct stat& file);
void send_output(RecordKind kind, std::string_view bytes);
/// Sends the last record of a step, and waits for the next step.
StepHeader finish_step(RecordKind kind, std::string_view payload);
/// Waits for a step, and queues its input.
StepHeader receive_step();
/// Moves as much queued input into the pipe of standard input as fits.
void feed_standard_input();

/// Reports why the node cannot continue, and exits. `parts` form one text.
[[noreturn]] void end_node(RecordKind kind, std::initializer_list<std::string_view> parts);
[[noreturn]] inline void refuse(std::initializer_list<std::string_view> parts) {
  end_node(RecordKind::unsupported, parts);
}

}  // namespace snowflk::maelstrom::preload
