// How the engine runs *nodes*: programs that talk through standard input and output, each alone on
// a simulated machine. The engine carries their messages. In each *turn* it gives a node its input
// and the time, and the node runs until all its threads wait.
#pragma once

#include <string>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/cloned.hpp"
#include "sim/base/record.hpp"

namespace snowflk::supervisor {

/// The limit for a turn's output, and for input that the node has not read.
inline constexpr std::size_t kTurnBytesMax = 16 << 20;

struct NodeProgram {
  std::string command;
  std::vector<std::string> arguments;    // its words, if it needs no shell
  std::vector<std::string> environment;  // NAME=VALUE
  std::vector<std::string> assignments;  // those in front of `arguments`
  Duration cpu_time_max;                 // real time that a thread may compute between two calls
};

struct NodeRequest {
  enum class Kind : u8 {
    start,     // `bytes`: the files of an earlier start. Then it takes a turn without input.
    turn,      // `bytes`: more standard input
    describe,  // Asks what the threads wait for. The node cannot run afterwards.
    stop,      // Returns its files, after a power cut that keeps what `unsynced` says.
    end,
    forget_images  // The next start of each node loads the program again.
  };
  Kind kind = Kind::turn;
  u64 handle = 0;  // names one start of a node
  sim::VirtualTime now{};
  u64 seed = 0;
  std::string bytes{};
  bool is_initialized = false;  // Before that, no thread is delayed.
  bool is_client_request = false;
  sim::Unsynced unsynced = sim::Unsynced::kept;
  // For `start`:
  u32 node = 0;
  /// Decides the process ids, and the random numbers that the program draws while it loads.
  u64 load_seed = 0;
  /// Whether to fork a program that was loaded with this `load_seed` for an earlier run.
  bool uses_image = false;
  bool has_plain_timing = false;  // No thread is ever delayed.
  Duration polling_pause{};       // the longest time for which a thread that polls is held
  SNOWFLK_STATE(kind, handle, now, seed, bytes, is_initialized, is_client_request, unsynced, node,
                load_seed, uses_image, has_plain_timing, polling_pause);
};

/// After any but `waits`, the node cannot run.
enum class NodeStatus : u8 { waits, exited, deadlocked, spins, floods, ignores_input, limit };

struct NodeResponse {
  NodeStatus status = NodeStatus::waits;
  std::string output{};
  std::string error_output{};
  sim::VirtualTime deadline = sim::kEndOfTime;  // when it needs its next turn
  // What it has done to files since it answered init. A start script may do more before that.
  bool has_written = false;
  bool has_synced = false;
  bool has_read = false;  // from a file of its own, at any time
  int wait_status = 0;
  std::string text{};         // one line for each thread, the limit, or the files
  std::string stack_dumps{};  // what its language's runtime says about its threads
  SNOWFLK_STATE(status, output, error_output, deadline, has_written, has_synced, has_read,
                wait_status, text, stack_dumps);
};

/// A running supervisor. The destructor ends its programs.
class NodeLink : public sim::Polymorphic {
 public:
  /// False once the supervisor is gone, and in a copy that fork() has made.
  [[nodiscard]] virtual bool is_usable() const = 0;
  virtual NodeResponse exchange(const NodeRequest& request) = 0;
};

}  // namespace snowflk::supervisor
