#include "sim/host/supervisor/calls/dispatch.hpp"

#include <fmt/format.h>

#include "sim/host/supervisor/calls/call_table.hpp"

namespace snowflk::supervisor {
namespace {

const CallSpec* find_call(i64 number) {
  static const auto kByNumber = [] {
    std::array<const CallSpec*, 512> specs{};
    for (const auto family :
         {descriptor_calls(), disk_calls(), futex_calls(), memory_calls(), path_calls(),
          poll_calls(), process_calls(), segment_calls(), signal_calls(), socket_calls(),
          status_calls(), system_calls(), time_calls(), transfer_calls()}) {
      for (const CallSpec& spec : family) specs.at(static_cast<std::size_t>(spec.number)) = &spec;
    }
    return specs;
  }();
  const auto index = static_cast<std::size_t>(number);
  return index < kByNumber.size() ? kByNumber[index] : nullptr;
}

}  // namespace

Result dispatch_call(Thread& thread) {
  const SystemCall call = cpu::without_legacy(thread.tracee.call());
  const CallSpec* const spec = find_call(call.number);
  if (spec == nullptr) {
    throw Limit{fmt::format("system call {} of {} is not simulated", call.number, cpu::kName)};
  }
  try {
    return spec->handle(thread, call);
  } catch (const CallError& error) {
    return -error.code;
  }
}

std::string_view current_call_name(const Thread& thread) {
  const CallSpec* const spec = find_call(cpu::without_legacy(thread.tracee.call()).number);
  return spec == nullptr ? "an unknown call" : spec->name;
}

}  // namespace snowflk::supervisor
