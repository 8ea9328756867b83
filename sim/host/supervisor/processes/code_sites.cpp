#include "sim/host/supervisor/processes/code_sites.hpp"

#include "sim/host/supervisor/tracing/symbols.hpp"
#include "sim/host/supervisor/tracing/x86_64_decoder.hpp"

namespace snowflk::supervisor {
namespace {

bool is_in_go_runtime(std::string_view function) {
  return function.starts_with("runtime") || function.starts_with("internal/runtime");
}

CodeSites find_code_sites(const Tracee& tracee) {
  CodeSites sites;
  Symbols symbols{tracee};
  for (const Mapping& mapping : mappings_of(tracee)) {
    // Libraries and generated code are mapped above the heap.
    if (mapping.begin >= cpu::kHeapAddress || mapping.permissions != "r-xp") continue;
    const std::string code = tracee.try_read(mapping.begin, mapping.end - mapping.begin);
    const auto add = [&](std::vector<Address>& list, Address address) {
      const u64 offset = address - mapping.begin;
      if (offset >= code.size() || code[offset] == cpu::kBreakpoint ||
          is_in_go_runtime(symbols.function_at(address))) {
        return;
      }
      list.push_back(address);
      sites.first_bytes[address] = code[offset];
    };
    for (const std::size_t offset : cpu::find_compare_and_swaps(code)) {
      add(sites.locks, mapping.begin + offset);
    }
    for (const auto& [address, function] : symbols.functions_in(mapping)) {
      if (address - mapping.begin >= code.size()) continue;
      const auto body = std::string_view{code}.substr(address - mapping.begin, function.size);
      for (const std::size_t offset : cpu::find_calls(body)) add(sites.calls, address + offset);
    }
  }
  return sites;
}

}  // namespace

const CodeSites& code_sites_of(const Thread& thread) {
  static std::map<std::string, CodeSites> by_executable;
  const auto [entry, is_new] = by_executable.try_emplace(thread.process->executable);
  if (is_new) entry->second = find_code_sites(thread.tracee);
  return entry->second;
}

}  // namespace snowflk::supervisor
