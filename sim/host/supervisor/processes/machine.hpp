// The state of one simulated machine: its files, sockets, processes and threads. Programs see only
// the ids of this model, never real ones.
#pragma once

#include <sys/resource.h>

#include <array>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/host/supervisor/network/tcp_socket.hpp"
#include "sim/host/supervisor/storage/disk_file.hpp"
#include "sim/host/supervisor/storage/file_system.hpp"
#include "sim/host/supervisor/streams/timer.hpp"
#include "sim/host/supervisor/tracing/address_space.hpp"

namespace snowflk::supervisor {

class Interleaver;
struct Machine;
struct Process;
struct Thread;
using ProcessPtr = std::shared_ptr<Process>;
using ThreadPtr = std::shared_ptr<Thread>;

/// What a call's handler returns besides a result.
inline constexpr Result kBlocked = INT64_MIN;  // Run the handler again when the thread wakes.
inline constexpr Result kRestartable = INT64_MIN + 1;  // EINTR, unless the handler has SA_RESTART

inline constexpr u32 kCoreCount = 2;  // what programs are told
inline constexpr u64 kMemoryBytes = u64{4} << 30;

struct Descriptor {
  FilePtr file;
  bool closes_on_exec = false;
};

/// Signals stay in the supervisor until a thread that can take them runs.
struct PendingSignals {
  std::vector<siginfo_t> queue;
  [[nodiscard]] SignalSet set() const {
    SignalSet signals = 0;
    for (const siginfo_t& signal : queue) signals |= signal_bit(signal.si_signo);
    return signals;
  }
};

struct SharedMapping {
  ByteRange addresses;
  InodePtr inode;
  u64 offset = 0;
};

/// System V shared memory.
struct MemorySegment {
  int key = 0;
  InodePtr inode;
  int creator = 0;
  bool is_removed = false;  // It lasts until no process has it attached.
};

/// An address space. Between vfork() and exec(), two processes share one.
struct Memory {
  Address heap_end = cpu::kHeapAddress;
  std::vector<SharedMapping> shared_mappings;  // Later ones hide earlier ones.
  std::vector<u64> auxiliary_vector;
};

/// What a child inherits.
struct ProcessAttributes {
  int group = 0;
  int session = 0;
  InodePtr directory;
  mode_t umask = 022;
  std::array<rlimit, RLIM_NLIMITS> limits{};
  bool discards_children = false;  // They leave no status to wait for.
  std::vector<Descriptor> descriptors;
  std::shared_ptr<Memory> memory;
  std::string executable;
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
};

struct Process : ProcessAttributes, std::enable_shared_from_this<Process> {
  Machine* machine = nullptr;
  int id = 0;
  std::weak_ptr<Process> parent;
  std::vector<ThreadPtr> threads;     // The first stays until the process ends.
  std::vector<Tracee> spare_threads;  // real ones whose simulated threads have exited
  std::optional<int> wait_status;     // set once it has ended
  bool borrows_memory = false;
  bool is_stopped = false;  // by SIGSTOP
  int parent_death_signal = 0;
  Duration cpu_time;
  PendingSignals pending_signals;
  std::map<int, std::shared_ptr<Timer>> timers;
  /// Each creates a POSIX timer again, for a copy of the process.
  std::map<int, std::function<std::shared_ptr<Timer>(Process&)>> timer_factories;
  WaitQueue child_waiters;
  WaitQueue signal_waiters;
};

/// The place in memory on which a thread waits: an inode or an address space, and an offset.
using FutexKey = std::pair<const void*, u64>;

/// What a handler keeps while its call is blocked.
struct CallState {
  u32 attempts = 0;  // earlier runs of the handler
  u32 phase = 0;
  u64 progress = 0;  // such as the bytes that a blocking write has sent
  std::optional<Deadline> deadline;
  VirtualTime busy_until;
  std::optional<SignalSet> signal_mask;  // replaces the thread's own during the call
  FilePtr file;                          // stays open, even if another thread closes its descriptor
  std::vector<FilePtr> polled_files;
  std::optional<FutexKey> futex;  // cleared by a wake-up
  u32 futex_bits = 0;
  bool is_short_wait = false;  // Its timeout is at most a millisecond.
};

struct Thread final : Waiter, std::enable_shared_from_this<Thread> {
  Thread(Process& owner, int thread_id, Tracee real)
      : process(&owner), id(thread_id), tracee(std::move(real)) {}

  /// Makes a blocked thread runnable.
  bool on_change(u32 events) override;

  [[nodiscard]] Machine& machine() const { return *process->machine; }

  template <class T>
  [[nodiscard]] T load(Address address) const {
    return value_from<T>(tracee.read(address, sizeof(T)));
  }
  template <class T>
  [[nodiscard]] std::vector<T> load_array(Address address, std::size_t count) const {
    std::vector<T> values(count);
    tracee.read(address, count * sizeof(T))
        .copy(reinterpret_cast<char*>(values.data()), count * sizeof(T));
    return values;
  }
  /// Reads a C string. Throws `error` if it has `size_max` bytes or more.
  [[nodiscard]] std::string load_text(Address address, std::size_t size_max = 4096,
                                      int error = ENAMETOOLONG) const;
  template <class T>
  void store(Address address, const T& value) const {
    tracee.write(address, bytes_of(value));
  }
  template <class T>
  void store_array(Address address, const std::vector<T>& values) const {
    tracee.write(address, as_text(std::as_bytes(std::span{values})));
  }
  template <class T>
  void store_unless_null(Address address, const T& value) const {
    if (address != 0) store(address, value);
  }

  Process* process;
  int id;
  Tracee tracee;
  std::string name;
  bool has_exited = false;
  bool is_blocked = false;
  bool is_spinning = false;
  bool has_set_signal_stack = false;
  EventHandle wake_up;
  bool has_short_waits = false;
  VirtualTime held_until;  // It does not run before that time.
  Duration back_off;       // the length of its last pause, while it polls
  CallState call;
  u32 idle_calls = 0;    // calls in a row that found nothing to do
  u32 short_sleeps = 0;  // in a row
  Address exit_futex = 0;
  Address robust_list = 0;
  int timer_overruns = 0;  // of the last timer signal that it has taken
  Duration cpu_time;
  PendingSignals pending_signals;
  SignalSet raised_signals = 0;  // pending in the real kernel, where the thread blocks them
};

struct Machine {
  Machine(Timeline& timeline, Network& network, Tracer& shared_tracer,
          const sim::server::Setup& setup, u32 id)
      : hardware(timeline, setup.seed, id),
        files(hardware, setup.has_strict_disks),
        tcp(hardware, network),
        tracer(shared_tracer) {}

  Hardware hardware;
  FileSystem files;
  TcpStack tcp;
  Tracer& tracer;

  std::map<int, ProcessPtr> processes;  // including those that no parent has waited for
  int last_id = 99;
  u64 last_file_number = 0;
  int first_process = 0;  // the one that the supervisor has started
  std::map<FutexKey, std::list<std::weak_ptr<Thread>>> futex_waiters;
  std::map<std::string, std::weak_ptr<File>> abstract_sockets;
  std::map<int, MemorySegment> segments;
  int last_segment_id = 0;

  // The machine has one processor.
  std::function<Result(Thread&)> handle_call;
  std::vector<ThreadPtr> runnable;
  ThreadPtr current;
  Interleaver* interleaver = nullptr;  // Without one, threads switch only at system calls.
  Duration back_off_max = milliseconds(1);
  /// Whether a real file that is opened for appending begins empty, as if no real run had left it.
  bool restarts_outside_logs = false;
  bool is_step_scheduled = false;
  VirtualTime calls_paid_until;  // when its calls so far would have ended at the sustained rate
  Instant last_clock_reading = kDistantPast;
};

}  // namespace snowflk::supervisor
