#include "sim/host/maelstrom/preload/thread_report.hpp"

#include <algorithm>
#include <cstdio>

#include "sim/host/maelstrom/preload/scheduler.hpp"
#include "sim/host/maelstrom/preload/simulator_link.hpp"

namespace snowflk::maelstrom::preload {
namespace {

class Report {
 public:
  void clear() { size_ = 0; }
  /// Appends like printf(), and drops what does not fit.
  template <class... Arguments>
  void add(const char* format, Arguments... arguments) {
    const int size = std::snprintf(&text_[size_], text_.size() - size_, format, arguments...);
    size_ = std::min(size_ + static_cast<std::size_t>(size), text_.size() - 1);
  }
  [[nodiscard]] std::string_view text() const { return {text_.data(), size_}; }

 private:
  std::array<char, 4096> text_{};
  std::size_t size_ = 0;
};

/// Threads are numbered from 1, in the order of their creation.
int number_of(const Thread& thread) { return thread.id - process_id() + 1; }

/// The holder of the mutex for which `thread` waits without a timeout, or null.
const Thread* mutex_holder_for(const Thread& thread) {
  const bool is_blocked = thread.wait.kind == Wait::Kind::futex || &thread == &current_thread();
  return thread.wanted_mutex != nullptr && is_blocked
             ? find_thread(thread.wanted_mutex->__data.__owner)
             : nullptr;
}

void describe_futex_wait(const Thread& thread, Report& report) {
  const void* const futex = thread.wait.futex;
  const auto joined = std::ranges::find_if(
      threads(), [&](const Thread& other) { return other.is_live && other.exit_futex == futex; });
  if (joined != threads().end()) {
    return report.add("waits for thread %d to exit", number_of(*joined));
  }
  const auto first_waiter = std::ranges::find_if(
      threads(), [&](const Thread& other) { return other.wait.futex == futex; });
  if (&*first_waiter != &thread) {
    report.add("waits for the same lock or condition as thread %d", number_of(*first_waiter));
  } else {
    report.add("%s", "waits for a lock or condition");
  }
}

void describe_wait(const Thread& thread, Report& report) {
  if (const Thread* holder = mutex_holder_for(thread)) {
    return report.add("waits for a mutex that thread %d holds", number_of(*holder));
  }
  switch (thread.wait.kind) {
    case Wait::Kind::none: return report.add("%s", "can run");
    case Wait::Kind::sleep: return report.add("%s", "sleeps");
    case Wait::Kind::files: return report.add("%s", "waits for input");
    case Wait::Kind::futex: describe_futex_wait(thread, report);
  }
  if (thread.wait.deadline == kNoDeadline) {
    report.add(", without a timeout, for %ld ms so far",
               (current_time() - thread.waits_since) / kMillisecond);
  }
}

}  // namespace

std::string_view thread_report() {
  static constinit Report report;
  report.clear();
  for (const Thread& thread : threads()) {
    if (!thread.is_live) continue;
    report.add("thread %d ", number_of(thread));
    if (thread.name[0] != '\0') report.add("(%s) ", thread.name.data());
    describe_wait(thread, report);
    report.add("%s", "\n");
  }
  return report.text();
}

void check_for_mutex_cycle() {
  const Thread* thread = mutex_holder_for(current_thread());
  for (std::size_t length = 0; thread != nullptr && length < threads().size(); ++length) {
    if (thread == &current_thread()) end_node(RecordKind::deadlock, {thread_report()});
    thread = mutex_holder_for(*thread);
  }
}

}  // namespace snowflk::maelstrom::preload
