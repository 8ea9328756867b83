#include "sim/host/maelstrom/node_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <cstring>
#include <system_error>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/quantity.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/host/os/linux.hpp"
#include "sim/systems/maelstrom/uncaught_error.hpp"

namespace snowflk::host::maelstrom {
namespace {

using snowflk::maelstrom::kStepBytesMax;
using snowflk::maelstrom::RecordHeader;

std::string bytes_of_step(const StepHeader& header) {
  const auto bytes = std::bit_cast<std::array<char, sizeof header>>(header);
  return {bytes.data(), bytes.size()};
}

/// A pipe whose ends are closed when it goes out of scope, unless they have been taken.
struct NodePipe {
  NodePipe() {
    if (os::open_pipe(ends)) return;
    throw std::system_error{errno, std::generic_category(), "cannot open a pipe for a node"};
  }
  ~NodePipe() { std::ranges::for_each(ends, program::close_if_open); }
  NodePipe(const NodePipe&) = delete;
  NodePipe& operator=(const NodePipe&) = delete;
  std::array<int, 2> ends{-1, -1};
};

sim::Violation deadlock_violation(std::string_view threads) {
  std::string text = "is deadlocked";
  for (const char* separator = ": "; const std::string& line : sim::printable_lines(threads)) {
    text += std::exchange(separator, "; ") + line;
  }
  return sim::violation_of("assertion", text, "deadlock");
}

/// A node that exits. Its last error message is part of the failure's identity, so that the
/// shrinker does not slip from one crash to another.
sim::Violation exit_violation(const std::string& how, std::string_view error_output) {
  constexpr auto kErrorWords = std::to_array<std::string_view>(
      {"panic", "fatal error", "Error", "Exception", "Assertion", "what():"});
  constexpr std::size_t kMessageBytesCompared = 40;  // The rest often has values of the run.
  std::string message;
  for (const std::string& line : sim::printable_lines(error_output)) {
    for (const std::string_view word : kErrorWords) {
      if (line.contains(word)) message = line.substr(line.find(word));
    }
  }
  sim::Violation violation = sim::fatal(how);
  violation.rule += sim::fatal(message).rule.substr(0, kMessageBytesCompared);
  return violation;
}

}  // namespace

NodeProcess::NodeProcess(const NodeStart& start)
    : launcher_(launchers_instance()->launcher_for(start)),
      error_output_(launcher_->startup_output) {
  NodePipe steps;
  NodePipe records;
  launcher_->lines.input() = fmt::format("start {} {}\n", os::path_of_own_file(steps.ends[0]),
                                         os::path_of_own_file(records.ends[1]));
  id_ = launcher_->lines.exchange(launchers_instance()->timeout());
  if (id_.starts_with('-')) {
    throw std::system_error{EAGAIN, std::generic_category(), "cannot start a process for a node"};
  }
  step_file_ = std::exchange(steps.ends[1], -1);
  record_file_ = std::exchange(records.ends[0], -1);
  ::fcntl(step_file_, F_SETFL, O_NONBLOCK);
}

NodeProcess::~NodeProcess() {
  try {
    end();
  } catch (const std::exception&) {  // NOLINT(bugprone-empty-catch): the launcher has been killed.
  }
}

int NodeProcess::end() {
  const bool is_running = !is_lost();
  const std::string id = std::exchange(id_, {});
  if (const std::string stop = bytes_of_step({.kind = StepKind::stop}); is_running) {
    std::ignore = ::write(step_file_, stop.data(), stop.size());
  }
  program::close_if_open(step_file_);
  program::close_if_open(record_file_);
  if (!is_running) return 0;
  launcher_->lines.input() = fmt::format("end {}\n", id);
  const std::string status{launcher_->lines.exchange(launchers_instance()->timeout())};
  return program::exit_code_of_status(std::atoi(status.c_str()));
}

// One thread's panic often ends a process only later, such as through a poisoned mutex.
void NodeProcess::remember_first_panic() {
  if (first_panic_.empty()) first_panic_ = sim::find_uncaught_error(error_output_);
}

void NodeProcess::fail(sim::Violation violation) {
  end();
  remember_first_panic();
  if (!first_panic_.empty() && !sim::format_stderr_tail(error_output_).contains(first_panic_[0])) {
    violation.details = fmt::format("its first panic:\n  {}\n", fmt::join(first_panic_, "\n  "));
  }
  throw sim::NodeFailure{std::move(violation), error_output_};
}

std::optional<std::string> NodeProcess::take_records() {
  constexpr std::size_t kReasonBytesMax = 500;
  std::string_view rest = received_;
  std::optional<std::string> last_payload;
  for (RecordHeader header; rest.size() >= sizeof header;) {
    std::memcpy(&header, rest.data(), sizeof header);
    if (header.size + output_.size() > kStepBytesMax) {
      fail(sim::interface_violation("writes more than 16 MiB without waiting"));
    }
    if (rest.size() - sizeof header < header.size) break;
    const std::string_view payload = rest.substr(sizeof header, header.size);
    rest.remove_prefix(sizeof header + header.size);
    switch (header.kind) {
      case RecordKind::output: output_ += payload; break;
      case RecordKind::error_output: error_output_ += payload; break;
      case RecordKind::idle:
      case RecordKind::threads: last_payload = payload; break;
      case RecordKind::failed:
        fail(exit_violation(sim::printable(payload, kReasonBytesMax), error_output_));
      case RecordKind::deadlock: fail(deadlock_violation(payload));
      case RecordKind::unsupported:
        fail(sim::interface_violation(sim::printable(payload, kReasonBytesMax)));
    }
  }
  if (error_output_.size() > program::kStderrBytesMax) {
    remember_first_panic();
    error_output_.replace(0, error_output_.size() - program::kStderrBytesMax + 3, "...");
  }
  received_.erase(0, received_.size() - rest.size());
  return last_payload;
}

std::string NodeProcess::exchange(StepHeader header, std::string_view input) {
  header.size = static_cast<u32>(input.size());
  const std::string step = bytes_of_step(header).append(input);
  std::string_view unsent = step;
  const Duration timeout = launchers_instance()->timeout();
  for (program::PollTimeout time_limit{timeout}; !time_limit.has_expired();) {
    if (!unsent.empty()) {
      const ssize_t written = ::write(step_file_, unsent.data(), unsent.size());
      unsent.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(written, 0)));
    }
    pollfd files[]{{record_file_, POLLIN, 0}, {step_file_, POLLOUT, 0}};
    ::poll(files, unsent.empty() ? 1 : 2, program::PollTimeout::kSliceMs);
    if (files[0].revents == 0) continue;
    if (program::read_into(record_file_, received_) == 0) {
      fail(exit_violation(program::describe_exit_code(end()), error_output_));
    }
    if (auto payload = take_records()) return *std::move(payload);
  }
  launcher_->lines.end();  // A WASI node cannot be stopped on its own.
  sim::Violation hang = sim::fatal(fmt::format(
      "has a thread that runs for {} without waiting (it spins, or needs a longer --node-timeout)",
      print(timeout)));
  hang.rule = sim::kHangRule;
  fail(std::move(hang));
}

i64 NodeProcess::step(StepHeader header, std::string_view input) {
  const std::string payload = exchange(header, input);
  remember_first_panic();
  i64 deadline = 0;
  std::memcpy(&deadline, payload.data(), std::min(payload.size(), sizeof deadline));
  return deadline;
}

std::string NodeProcess::describe_threads() {
  std::string threads = exchange({.kind = StepKind::describe_threads}, {});
  end();
  return threads;
}

}  // namespace snowflk::host::maelstrom
