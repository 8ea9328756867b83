#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "core/base/assert.hpp"
#include "sim/base/user/watchdog.hpp"
#include "sim/base/workers.hpp"
#include "sim/host/os/linux.hpp"
#include "snowflk/frameworks/hooks.hpp"

namespace snowflk::sim {
namespace {

/// The poll(2) timeout. It bounds the delay in noticing a signal that arrives just before the call.
constexpr int kStopPollIntervalMs = 200;

struct ResultHeader {
  u64 seed = 0;
  u64 status = 0;
  u64 size = 0;
};
static_assert(std::has_unique_object_representations_v<ResultHeader>);

/// Repeats `call`, which is read(2) or write(2), until it has transferred all of `bytes`.
template <class Byte>
bool transfer_all(auto call, int file, std::span<Byte> bytes) {
  while (!bytes.empty()) {
    const ssize_t count = call(file, bytes.data(), bytes.size());
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    bytes = bytes.subspan(static_cast<std::size_t>(count));
  }
  return true;
}

bool write_all(int file, const void* bytes, std::size_t size) {
  return transfer_all(::write, file, std::span{static_cast<const char*>(bytes), size});
}

bool read_all(int file, void* bytes, std::size_t size) {
  return transfer_all(::read, file, std::span{static_cast<char*>(bytes), size});
}

// ---- In a worker ----------------------------------------------------------------------------

/// The worker's result pipe and current seed. Global, because the assertion handler takes no
/// context.
struct WorkerContext {
  int result_fd = -1;
  u64 seed = 0;
};
WorkerContext& worker_context() {
  static WorkerContext instance;
  return instance;
}

void send_result(RunStatus status, std::string_view text) {
  const auto& [result_fd, seed] = worker_context();
  const ResultHeader header{seed, static_cast<u64>(status), text.size()};
  const bool sent = write_all(result_fd, &header, sizeof header) &&
                    write_all(result_fd, text.data(), text.size());
  if (!sent) ::_exit(2);  // The parent is gone.
}

[[noreturn]] void exit_with_assertion(std::string_view text) {
  send_result(RunStatus::assertion, text);
  ::_exit(7);
}

void on_assertion(const AssertInfo& info) {
  exit_with_assertion(std::string(info.expression) + " (" + info.file + ":" +
                      std::to_string(info.line) + ")");
}

/// Watchdog handler: fails the run if the same node step was already running at the previous tick.
void on_step_watchdog_tick(int) {
  static u64 previous_progress = 0;
  const u64 progress = step_progress_counter();
  if (progress % 2 == 0 || std::exchange(previous_progress, progress) != progress) return;
  exit_with_assertion("a node's step must terminate (sim/host/workers/runner.cpp)");
}

/// Starts a watchdog, so that an infinite loop in a node fails one run instead of hanging the
/// search.
void start_step_watchdog() {
  // Longer than the 10-second watchdog for user code, so that its more specific report comes first.
  constexpr timeval kStepSecondsMax{.tv_sec = 15, .tv_usec = 0};
  std::signal(SIGPROF, on_step_watchdog_tick);
  const itimerval timer{.it_interval = kStepSecondsMax, .it_value = kStepSecondsMax};
  ::setitimer(ITIMER_PROF, &timer, nullptr);
}

/// Catches all exceptions. One that escaped would unwind into the parent's code, and the worker
/// would continue as a second copy of its parent.
void run_and_send_result(const std::function<std::string(u64)>& work, u64 seed) {
  try {
    send_result(RunStatus::finished, work(seed));
  } catch (const std::exception& error) {
    exit_with_assertion(std::string{"no exception is thrown ("} + error.what() + ")");
  } catch (...) {
    const auto message = snowflk::detail::exception_translator()();
    exit_with_assertion(message ? "an assertion fails at " + *message : kUnknownException);
  }
}

[[noreturn]] void work_until_closed(int seed_fd, int result_fd,
                                    const std::function<std::string(u64)>& work) {
  u64& seed = worker_context().seed;
  worker_context().result_fd = result_fd;
  set_assert_handler(on_assertion);
  start_step_watchdog();
  os::keep_freed_memory();
  while (read_all(seed_fd, &seed, sizeof seed)) run_and_send_result(work, seed);
  std::quick_exit(0);
}

// ---- In the parent --------------------------------------------------------------------------

struct Worker {
  pid_t process = -1;
  int seed_fd = -1;    // the socket on which the parent sends seeds
  int result_fd = -1;  // the pipe from which the parent reads results
  std::optional<u64> seed;
};

std::string describe_wait_status(int status) {
  if (WIFSIGNALED(status)) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): glibc returns a constant or a thread-local buffer.
    const char* const name = ::strsignal(WTERMSIG(status));
    return std::string("signal ") + (name != nullptr ? name : "unknown");
  }
  return "exit status " + std::to_string(WEXITSTATUS(status));
}

/// SIGKILL comes from outside, so the seed is retried. Repeated kills are blamed on the seed, which
/// may for instance run out of memory.
bool was_killed(int status) { return WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL; }
constexpr u32 kRetriesAfterKill = 2;

class WorkerProcessPool {
 public:
  WorkerProcessPool(SeedRange range, const std::function<std::string(u64)>& work)
      : range_(range), work_(work), next_seed_(range.first) {}
  ~WorkerProcessPool() {
    for (Worker& worker : workers_) stop(worker);
  }
  WorkerProcessPool(const WorkerProcessPool&) = delete;
  WorkerProcessPool& operator=(const WorkerProcessPool&) = delete;

  bool start(u32 jobs) {
    for (u32 job = 0; job < jobs; ++job) {
      workers_.emplace_back();
      if (!spawn(workers_.back())) return false;
    }
    return true;
  }

  bool run(const std::function<bool(const SeedResult&)>& emit,
           const std::function<bool()>& keep_waiting) {
    u64 next_seed_to_emit = range_.first;
    while (next_seed_to_emit <= range_.last) {
      if (keep_waiting && !keep_waiting()) return true;
      for (Worker& worker : workers_) assign_next_seed(worker, next_seed_to_emit);
      if (!wait_for_results(keep_waiting ? kStopPollIntervalMs : -1)) return false;
      while (const auto done = pending_results_.extract(next_seed_to_emit)) {
        if (!emit(done.mapped()) || next_seed_to_emit == range_.last) return true;
        next_seed_to_emit += 1;
      }
    }
    return true;
  }

  [[nodiscard]] const std::map<u64, SeedResult>& waiting_results() const {
    return pending_results_;
  }

 private:
  bool spawn(Worker& worker) {
    int seed_socket[2];
    int result_pipe[2];
    // A socket rather than a pipe, because MSG_NOSIGNAL avoids SIGPIPE if the worker has died.
    if (::socketpair(AF_UNIX, SOCK_STREAM, 0, seed_socket) != 0) return false;
    if (::pipe(result_pipe) != 0) return false;
    os::release_core();
    const pid_t parent = ::getpid();
    const pid_t process = ::fork();
    if (process < 0) return false;
    if (process == 0) {
      os::exit_with_parent(parent);
      for (const Worker& other : workers_) {
        if (other.process > 0) {
          ::close(other.seed_fd);
          ::close(other.result_fd);
        }
      }
      ::close(seed_socket[1]);
      ::close(result_pipe[0]);
      work_until_closed(seed_socket[0], result_pipe[1], work_);
    }
    ::close(seed_socket[0]);
    ::close(result_pipe[1]);
    worker = Worker{
        .process = process, .seed_fd = seed_socket[1], .result_fd = result_pipe[0], .seed = {}};
    return true;
  }

  int stop(Worker& worker) {
    if (worker.process <= 0) return 0;
    ::shutdown(worker.seed_fd, SHUT_WR);  // Sends EOF even if other children inherited the socket.
    ::close(worker.seed_fd);
    if (worker.seed) os::kill_and_await_supervisors(worker.process);
    ::close(worker.result_fd);
    int status = 0;
    while (::waitpid(worker.process, &status, 0) < 0 && errno == EINTR) {
    }
    worker.process = -1;
    return status;
  }

  void assign_next_seed(Worker& worker, u64 next_seed_to_emit) {
    const u64 seeds_ahead_max = 64 * workers_.size();  // limits buffered out-of-order results
    if (worker.seed || all_seeds_assigned_ || next_seed_ - next_seed_to_emit > seeds_ahead_max) {
      return;
    }
    assign(worker, next_seed_);
    if (next_seed_ == range_.last) all_seeds_assigned_ = true;
    next_seed_ += 1;
  }

  static void assign(Worker& worker, u64 seed) {
    worker.seed = seed;
    // If the worker has died, receive_result() sees that.
    while (::send(worker.seed_fd, &seed, sizeof seed, MSG_NOSIGNAL) < 0 && errno == EINTR) {
    }
  }

  bool wait_for_results(int wait_max_ms) {
    std::vector<pollfd> files;
    files.reserve(workers_.size());
    for (const Worker& worker : workers_) {
      files.push_back({.fd = worker.seed ? worker.result_fd : -1, .events = POLLIN, .revents = 0});
    }
    if (::poll(files.data(), files.size(), wait_max_ms) < 0) return errno == EINTR;
    for (std::size_t i = 0; i < files.size(); ++i) {
      if (files[i].revents == 0) continue;
      if (!receive_result(workers_[i])) return false;
    }
    return true;
  }

  bool receive_result(Worker& worker) {
    SeedResult result{.seed = *worker.seed, .status = RunStatus::crashed, .text = {}};
    ResultHeader header;
    if (read_all(worker.result_fd, &header, sizeof header)) {
      SNOWFLK_ASSERT(header.seed == result.seed);
      result.status = static_cast<RunStatus>(header.status);
      result.text.resize(header.size);
      if (!read_all(worker.result_fd, result.text.data(), header.size)) {
        result.status = RunStatus::crashed;
      }
    }
    worker.seed.reset();
    bool has_live_worker = true;
    if (result.status != RunStatus::finished) {
      const int status = stop(worker);
      if (result.status == RunStatus::crashed) result.text = describe_wait_status(status);
      has_live_worker = spawn(worker);
      if (has_live_worker && was_killed(status) &&
          kills_by_seed_[result.seed]++ < kRetriesAfterKill) {
        assign(worker, result.seed);
        return true;
      }
    }
    pending_results_.emplace(result.seed, std::move(result));
    return has_live_worker;
  }

  SeedRange range_;
  const std::function<std::string(u64)>& work_;
  u64 next_seed_;
  bool all_seeds_assigned_ = false;
  std::vector<Worker> workers_;
  std::map<u64, SeedResult> pending_results_;
  std::map<u64, u32> kills_by_seed_;
};

}  // namespace

std::optional<SeedResult> run_isolated(const std::function<std::string()>& work,
                                       const std::function<bool()>& keep_waiting) {
  std::optional<SeedResult> result;
  const auto store_result = [&](const SeedResult& done) {
    result = done;
    return false;
  };
  run_seeds({}, 1, [&](u64) { return work(); }, store_result, keep_waiting);
  return result;
}

std::shared_ptr<void> shared_memory(std::size_t size) {
  void* memory = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  SNOWFLK_ASSERT(memory != MAP_FAILED);
  return {memory, [size](void* mapped) { ::munmap(mapped, size); }};
}

void discard_stderr() {
  const int sink = ::open("/dev/null", O_WRONLY);
  if (sink >= 0) ::dup2(sink, STDERR_FILENO);
}

void abort_worker_run(std::string_view text) {
  if (worker_context().result_fd >= 0) exit_with_assertion(text);
}

bool run_seeds(SeedRange range, u32 jobs, const std::function<std::string(u64 seed)>& work,
               const std::function<bool(const SeedResult&)>& emit,
               const std::function<bool()>& keep_waiting,
               const std::function<void(const SeedResult&)>& emit_waiting) {
  SNOWFLK_ASSERT(range.first <= range.last);
  SNOWFLK_ASSERT(jobs >= 1);
  WorkerProcessPool pool{range, work};
  if (!pool.start(jobs) || !pool.run(emit, keep_waiting)) return false;
  for (const auto& [seed, result] : pool.waiting_results()) {
    if (emit_waiting) emit_waiting(result);
  }
  return true;
}

}  // namespace snowflk::sim
