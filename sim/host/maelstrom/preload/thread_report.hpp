// Explains what the program's threads wait for.
#pragma once

#include <string_view>

namespace snowflk::maelstrom::preload {

/// One line for each live thread. The text is valid until the next call.
std::string_view thread_report();

/// Ends the node with a report if the current thread would complete a cycle of threads that wait
/// for each other's mutexes. Other kinds of locks do not record their owner.
void check_for_mutex_cycle();

}  // namespace snowflk::maelstrom::preload
