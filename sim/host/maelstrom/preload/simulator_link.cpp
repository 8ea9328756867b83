#include "sim/host/maelstrom/preload/simulator_link.hpp"

#include <fcntl.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <span>

#include "sim/host/maelstrom/preload/kernel.hpp"

namespace snowflk::maelstrom::preload {
namespace {

// In a node, the launcher's two descriptors become the pipes of its steps.
constexpr int kInputFeedFile = kAnswerFile + 1;  // the write end of standard input
/// A launcher that has more files open than this is not expected.
constexpr int kInheritedFilesMax = 64;

struct Link {
  bool is_node = false;
  ino_t output_inode = 0;
  ino_t error_inode = 0;
  // Records are sent together at the end of a step, which saves context switches.
  std::size_t unsent_size = 0;
  std::array<char, 64 << 10> unsent{};
  std::size_t input_begin = 0;
  std::size_t input_end = 0;
  std::array<char, kStepBytesMax> input{};
};

Link& link() {
  static constinit Link instance;
  return instance;
}

[[noreturn]] void exit_now() {
  call_kernel(SYS_exit_group, 0);
  __builtin_unreachable();
}

/// Repeats read(2) or write(2). Exits if the simulator is gone.
void transfer(long call, int file, const void* bytes, std::size_t size) {
  for (std::size_t done = 0; done < size;) {
    const long count = call_kernel(call, file, static_cast<const char*>(bytes) + done, size - done);
    if (count <= 0 && count != -EINTR) exit_now();
    done += static_cast<std::size_t>(std::max(count, 0L));
  }
}

void flush() {
  transfer(SYS_write, kAnswerFile, link().unsent.data(), link().unsent_size);
  link().unsent_size = 0;
}

void send(std::string_view bytes) {
  Link& state = link();
  if (bytes.size() > state.unsent.size() - state.unsent_size) flush();
  if (bytes.size() > state.unsent.size()) {
    return transfer(SYS_write, kAnswerFile, bytes.data(), bytes.size());
  }
  std::ranges::copy(bytes, state.unsent.data() + state.unsent_size);
  state.unsent_size += bytes.size();
}

void send_record(RecordKind kind, std::initializer_list<std::string_view> parts) {
  RecordHeader header{.kind = kind};
  for (const std::string_view part : parts) header.size += static_cast<std::uint32_t>(part.size());
  const auto bytes = std::bit_cast<std::array<char, sizeof header>>(header);
  send({bytes.data(), bytes.size()});
  for (const std::string_view part : parts) send(part);
}

ino_t inode_of(int file) {
  struct stat status{};
  call_kernel(SYS_fstat, file, &status);
  return status.st_ino;
}

void move_file(long from, int to) {
  if (from < 0) exit_now();
  call_kernel(SYS_dup2, from, to);
  call_kernel(SYS_close, from);
}

/// Gives each open regular file its own offset, which fork() would share between all nodes.
void reopen_files() {
  for (int file = 3; file < kInheritedFilesMax; ++file) {
    const long offset = call_kernel(SYS_lseek, file, 0, SEEK_CUR);
    if (offset < 0) continue;
    std::array<char, 32> path{};
    std::snprintf(path.data(), path.size(), "/proc/self/fd/%d", file);
    move_file(call_kernel(SYS_open, path.data(), call_kernel(SYS_fcntl, file, F_GETFL)), file);
    call_kernel(SYS_lseek, file, offset, SEEK_SET);
  }
}

/// Standard input, output and error become new pipes, so that nodes do not share their flags.
void become_node(long step_input, long step_output) {
  move_file(step_input, kCommandFile);
  move_file(step_output, kAnswerFile);
  for (int file = 0; file < 3; ++file) {
    std::array<int, 2> ends{-1, -1};
    call_kernel(SYS_pipe, ends.data());
    move_file(ends[file == 0 ? 0 : 1], file);
    move_file(ends[file == 0 ? 1 : 0], kInputFeedFile + file);
  }
  call_kernel(SYS_fcntl, kInputFeedFile, F_SETFL, O_NONBLOCK);
  reopen_files();
  link().output_inode = inode_of(1);
  link().error_inode = inode_of(2);
  link().is_node = true;
  intercept_system_calls();
}

/// Returns the node's process id in the launcher, and 0 in the node.
long start_node(char* paths) {
  char* const space = std::strchr(paths, ' ');
  *space = '\0';
  const long step_input = call_kernel(SYS_open, paths, O_RDONLY);
  const long step_output = call_kernel(SYS_open, space + 1, O_WRONLY);
  // Like fork(2), but without a SIGCHLD, which would run the program's handler in the launcher.
  const long process = step_input < 0 || step_output < 0 ? -1 : call_kernel(SYS_clone, 0);
  if (process == 0) {
    become_node(step_input, step_output);
  } else {
    call_kernel(SYS_close, step_input);
    call_kernel(SYS_close, step_output);
  }
  return process;
}

long kill_node(long process) {
  int status = 0;
  if (process <= 0) return status;
  call_kernel(SYS_kill, process, SIGKILL);
  call_kernel(SYS_wait4, process, &status, __WALL);
  return status;
}

}  // namespace

bool has_simulator_pipes() {
  return inode_of(kCommandFile) != 0 && inode_of(0) == inode_of(kCommandFile) &&
         inode_of(1) == inode_of(kAnswerFile);
}

bool is_node() { return link().is_node; }

void fork_nodes() {
  send("ready\n");
  for (;;) {
    flush();
    // The simulator writes a command at once, and then waits for the answer.
    std::array<char, 256> line{};
    const long size = call_kernel(SYS_read, kCommandFile, line.data(), line.size());
    if (size <= 0) exit_now();
    line[static_cast<std::size_t>(size - 1)] = '\0';
    char* const argument = std::strchr(line.data(), ' ') + 1;
    const long answer = line[0] == 's' ? start_node(argument) : kill_node(std::atol(argument));
    if (is_node()) return;
    std::snprintf(line.data(), line.size(), "%ld\n", answer);
    send(line.data());
  }
}

std::optional<RecordKind> output_kind_of(const struct stat& file) {
  if (!S_ISFIFO(file.st_mode)) return std::nullopt;
  if (file.st_ino == link().output_inode) return RecordKind::output;
  if (file.st_ino == link().error_inode) return RecordKind::error_output;
  return std::nullopt;
}

void send_output(RecordKind kind, std::string_view bytes) {
  send_record(kind, {bytes});
  if (kind == RecordKind::error_output) flush();  // The program may be about to crash.
}

StepHeader finish_step(RecordKind kind, std::string_view payload) {
  send_record(kind, {payload});
  flush();
  return receive_step();
}

StepHeader receive_step() {
  Link& state = link();
  StepHeader step;
  transfer(SYS_read, kCommandFile, &step, sizeof step);
  if (step.kind == StepKind::stop) exit_now();
  state.input_end -= state.input_begin;
  std::memmove(state.input.data(), state.input.data() + state.input_begin, state.input_end);
  state.input_begin = 0;
  if (step.size > state.input.size() - state.input_end) {
    end_node(RecordKind::failed, {"leaves more than 16 MiB of standard input unread"});
  }
  transfer(SYS_read, kCommandFile, state.input.data() + state.input_end, step.size);
  state.input_end += step.size;
  return step;
}

void feed_standard_input() {
  Link& state = link();
  if (state.input_begin == state.input_end) return;
  const long count = call_kernel(SYS_write, kInputFeedFile, state.input.data() + state.input_begin,
                                 state.input_end - state.input_begin);
  state.input_begin += static_cast<std::size_t>(std::max(count, 0L));
}

void end_node(RecordKind kind, std::initializer_list<std::string_view> parts) {
  if (is_node()) {
    send_record(kind, parts);
  } else {
    send("refused ");
    for (const std::string_view part : parts) send(part);
    send("\n");
  }
  flush();
  exit_now();
}

}  // namespace snowflk::maelstrom::preload
