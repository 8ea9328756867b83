// What the engine and the supervisor (sim/host/supervisor) tell each other.
//
// The supervisor runs unmodified programs on simulated machines, and owns their threads, sockets
// and files. The engine owns the faults. They take turns: the engine sends its commands and the
// current conditions, and the supervisor runs until a time limit, or until it has a report.
// How a run is divided into turns does not affect it.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/hash.hpp"
#include "core/base/state.hpp"
#include "sim/base/cloned.hpp"
#include "sim/base/record.hpp"
#include "sim/base/time/clock.hpp"

namespace snowflk::sim::server {

/// Machine N runs node N, and machine 0 runs the clients.
inline constexpr u32 kClientMachine = 0;

/// The addresses are in the loopback range, so that a leak could not leave the real machine.
constexpr u32 ip_of(u32 machine) {
  return 127U << 24 | 1U << 16 | (machine == kClientMachine ? 100 : machine);
}
inline std::string ip_text(u32 ip) {
  std::string text = std::to_string(ip >> 24);
  for (const int shift : {16, 8, 0}) text += '.' + std::to_string(ip >> shift & 255);
  return text;
}
inline std::string machine_name(u32 machine) {
  return machine == kClientMachine ? "client" : 'n' + std::to_string(machine);
}

/// The files that snowflk saves between two runs are not listed, so that they cannot make the runs
/// differ.
inline bool is_output_of_snowflk(std::string_view name) {
  return name.starts_with("snowflk-") && name.contains('.');
}

/// What does not change during a run.
struct Setup {
  u64 seed = 0;
  u32 nodes = 0;
  bool has_strict_disks = false;  // A power cut keeps only what POSIX promises, not what ext4 does.
  Duration cpu_time_max;          // real time that a thread may compute between two system calls
};

struct MachineConditions {
  Clock clock;
  Duration wall_offset;  // Unix time minus the reading of `clock`
  bool is_paused = false;
  u32 dropped_links = 0;  // bitmasks of the machines that this one's packets do not reach
  u32 jammed_links = 0;
  bool is_disk_stalled = false;
  bool is_disk_full = false;
  bool fails_next_write = false;
  bool fails_next_sync = false;
  bool reports_effects = false;  // A crash trigger is armed.
  u32 write_error_ppm = 0;
  u32 sync_error_ppm = 0;
  u32 read_error_ppm = 0;
  Duration write_mean;
  Duration sync_mean;
  SNOWFLK_STATE(clock, wall_offset, is_paused, dropped_links, jammed_links, is_disk_stalled,
                is_disk_full, fails_next_write, fails_next_sync, reports_effects, write_error_ppm,
                sync_error_ppm, read_error_ppm, write_mean, sync_mean);
};

struct NetworkConditions {
  Duration delay_min;
  Duration delay_mean;
  u32 tail_ppm = 0;
  u32 loss_ppm = 0;
  SNOWFLK_STATE(delay_min, delay_mean, tail_ppm, loss_ppm);
};

/// How `describe_threads` marks a thread that never makes a call.
inline constexpr std::string_view kSpinningThreadText = "spins without system calls";

struct Command {
  enum class Kind : u8 {
    start,        // runs the shell command `text` with the variables `words`
    stop,         // sends SIGTERM to all processes, and later SIGKILL
    kill,         // kills all processes
    cut_power,    // `number`: an Unsynced
    close_input,  // ends the standard input of the client
    send,         // sends `text` to `port` on the built-in client's connection `number`
    disconnect,   // closes that connection
    reset,        // resets the TCP connections with the machine `number`
    reseed,       // forks all random streams with `number`
    // These only inspect the machine. Each is answered by one `answer` report.
    describe_threads,
    save_files,  // `text`: a real directory
    dump_core    // `text`: a real directory. The run cannot continue afterwards.
  };
  Kind kind = Kind::start;
  u32 machine = 0;
  u64 number = 0;
  u16 port = 0;
  std::string text{};
  std::vector<std::string> words{};
  SNOWFLK_STATE(kind, machine, number, port, text, words);
};

struct Report {
  enum class Kind : u8 {
    output,         // a line of standard output
    error_output,   // a line of standard error
    connected,      // A TCP connection to another machine opens.
    connection,     // Such a connection fails, or splits a write.
    loss,           // what a power cut has lost
    disk_error,     // A call fails as asked. `number`: a DiskActionKind.
    refusal,        // A program has asked for something that is not simulated, and may cope.
    process_ended,  // the first process, or one that crashed; `number`: the wait status
    stopped,        // The last process has ended.
    before_effect,  // `text`: the name of an effect, for crash triggers
    after_effect,
    received,       // bytes on the built-in client's connection `number`
    refused,        // That connection, to `text`, could not be opened.
    disconnected,   // That connection has ended.
    outside_file,   // `text`: a real file or directory that has been read
    borrowed_name,  // `text`: a real path that a server has found by a relative name
    limit,          // The supervisor cannot continue.
    answer
  };
  Kind kind = Kind::output;
  u32 machine = 0;
  u64 number = 0;
  std::string text{};
  SNOWFLK_STATE(kind, machine, number, text);
};

/// The supervisor applies the conditions and commands at `now`, and runs the events before `limit`.
struct Request {
  VirtualTime now;
  VirtualTime limit;
  std::vector<MachineConditions> machines{};
  NetworkConditions network{};
  std::vector<Command> commands{};
  SNOWFLK_STATE(now, limit, machines, network, commands);
};

struct Response {
  VirtualTime now;  // All earlier events have run, and no others.
  std::vector<Report> reports{};
  u64 digest = 0;  // of all system calls so far
  SNOWFLK_STATE(now, reports, digest);
};

/// A running supervisor. The destructor ends its programs.
class SupervisorLink : public Polymorphic {
 public:
  virtual Response exchange(const Request& request) = 0;
};

}  // namespace snowflk::sim::server
