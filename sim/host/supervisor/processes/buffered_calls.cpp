#include "sim/host/supervisor/processes/buffered_calls.hpp"

#include <algorithm>

#include "sim/host/supervisor/processes/descriptors.hpp"
#include "sim/host/supervisor/processes/futexes.hpp"

namespace snowflk::supervisor {

void allow_buffered_calls(const Thread& thread, i64 count) {
  const Process& process = *thread.process;
  BufferedCalls& buffer = process.machine->tracer.page().buffered;
  buffer.calls_left = std::min(count, std::ssize(buffer.calls));
  for (std::size_t index = 0; index < buffer.takes_writes.size(); ++index) {
    const FilePtr file = find_file(process, static_cast<int>(index));
    buffer.takes_writes[index] = file && file->takes_any_write;
  }
  buffer.waiter_count = 0;
  for (const auto& [key, waiters] : process.machine->futex_waiters) {
    if (key.first != process.memory.get()) continue;
    if (buffer.waiter_count + waiters.size() > buffer.waiters.size()) {
      buffer.calls_left = 0;
      return;
    }
    std::fill_n(&buffer.waiters[buffer.waiter_count], waiters.size(), key.second);
    buffer.waiter_count += waiters.size();
  }
}

// The program can write anything to the page, so every size in it is bounded.
BufferedRun apply_buffered_calls(Thread& thread) {
  const Process& process = *thread.process;
  BufferedCalls& buffer = process.machine->tracer.page().buffered;
  const std::size_t count = std::min(std::exchange(buffer.call_count, 0), buffer.calls.size());
  BufferedRun run{.calls = static_cast<i64>(count),
                  .is_used_up = std::exchange(buffer.calls_left, 0) < 0};
  std::string_view bytes{buffer.bytes.data(), buffer.bytes.size()};
  buffer.byte_count = 0;
  for (const BufferedCalls::Call& call : std::span{buffer.calls}.first(count)) {
    run.has_progressed = run.has_progressed || call.count != 0;
    if (call.futex != 0) {
      wake_futex(*process.machine, {process.memory.get(), call.futex}, call.count);
    } else if (const FilePtr file = find_file(process, call.descriptor)) {
      const Transfer transfer{std::string{bytes.substr(0, static_cast<u32>(call.count))}};
      bytes.remove_prefix(transfer.bytes.size());
      file->write(transfer);
    }
  }
  return run;
}

}  // namespace snowflk::supervisor
