#include "sim/host/supervisor/tracing/address_space.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <cinttypes>
#include <cstdio>
#include <cstring>
#include <map>
#include <sstream>

namespace snowflk::supervisor {
namespace {

using AuxiliaryVector = std::map<u64, u64>;

/// The kernel's stack has one argument and no environment.
AuxiliaryVector read_auxiliary_vector(Tracee& tracee) {
  constexpr u64 kEntryBytes = 2 * sizeof(u64);
  const std::string bytes =
      tracee.try_read(cpu::stack_pointer(tracee.registers()) + 4 * sizeof(u64), 64 * kEntryBytes);
  AuxiliaryVector entries;
  for (std::string_view rest = bytes; value_from<u64>(rest) != AT_NULL;
       rest.remove_prefix(kEntryBytes)) {
    entries[value_from<u64>(rest)] = value_from<u64>(rest.substr(sizeof(u64)));
  }
  return entries;
}

SystemCall map_fixed(Address begin, Address end, u64 protection) {
  constexpr u64 kFlags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED;
  return {SYS_mmap, {begin, end - begin, protection, kFlags, UINT64_MAX}};
}

/// Maps an address of the program or its loader to the new one.
struct Relocation {
  Address program = 0;
  Address loader = 0;  // 0 for a static program
  Address new_loader = 0;

  [[nodiscard]] Address operator()(Address address) const {
    if (address < cpu::kProgramAddress) return address;  // not position-independent
    const bool is_loader =
        loader != 0 && address >= loader && (loader > program || address < program);
    return is_loader ? address - loader + new_loader : address - program + cpu::kProgramAddress;
  }
};

/// The kernel gives out the highest free addresses, so all gaps above the ceiling are filled.
std::vector<SystemCall> plan_layout(const std::vector<Mapping>& mappings, const Relocation& moved) {
  std::vector<SystemCall> calls;
  std::vector<SystemCall> fillers;
  Address gap_begin = cpu::kCeiling;
  for (const Mapping& mapping : mappings) {
    if (mapping.name.starts_with('[') && mapping.begin >= cpu::kCeiling) {
      if (mapping.begin > gap_begin) {
        fillers.push_back(map_fixed(gap_begin, mapping.begin, PROT_NONE));
      }
      gap_begin = mapping.end;
      if (mapping.name == "[stack]") break;
    } else if (moved(mapping.begin) != mapping.begin) {
      const u64 size = mapping.end - mapping.begin;
      calls.push_back(
          {SYS_mremap,
           {mapping.begin, size, size, MREMAP_MAYMOVE | MREMAP_FIXED, moved(mapping.begin)}});
    }
  }
  calls.insert(calls.end(), fillers.begin(), fillers.end());
  return calls;
}

/// Returns the stack pointer, and adds the entries that point into the stack to `auxiliary`.
Address build_stack(const Tracee& tracee, const ProgramStart& start, AuxiliaryVector& auxiliary) {
  std::string strings;
  std::vector<u64> offsets;
  const auto add = [&](std::string_view text) {
    offsets.push_back(strings.size());
    strings.append(text).push_back('\0');
  };
  std::ranges::for_each(start.arguments, add);
  std::ranges::for_each(start.environment, add);
  std::ranges::for_each(std::array<std::string_view, 3>{start.path, cpu::kName, start.random_bytes},
                        add);
  const Address strings_address = cpu::kCeiling - sizeof(u64) - strings.size();
  auto next_offset = offsets.begin();
  std::vector<u64> words{start.arguments.size()};
  for (const auto* list : {&start.arguments, &start.environment}) {
    for (std::size_t at = 0; at < list->size(); ++at) {
      words.push_back(strings_address + *next_offset++);
    }
    words.push_back(0);
  }
  for (const u64 key : std::array<u64, 3>{AT_EXECFN, AT_PLATFORM, AT_RANDOM}) {
    auxiliary[key] = strings_address + *next_offset++;
  }
  for (const auto& [key, value] : auxiliary) words.insert(words.end(), {key, value});
  words.insert(words.end(), {AT_NULL, 0});
  const Address top = (strings_address - words.size() * sizeof(u64)) & ~Address{15};
  tracee.write(strings_address, strings);
  tracee.write(top, as_text(std::as_bytes(std::span{words})));
  return top;
}

}  // namespace

std::vector<Mapping> mappings_of(const Tracee& tracee) {
  std::vector<Mapping> mappings;
  std::istringstream lines{read_proc_file(tracee.id(), "maps")};
  for (std::string line; std::getline(lines, line);) {
    Mapping mapping{.permissions = "----"};
    int name_offset = 0;
    std::sscanf(line.c_str(), "%" SCNx64 "-%" SCNx64 " %4c %" SCNx64 " %*s %*s %n", &mapping.begin,
                &mapping.end, mapping.permissions.data(), &mapping.offset, &name_offset);
    mapping.name = line.substr(static_cast<std::size_t>(name_offset));
    mappings.push_back(std::move(mapping));
  }
  return mappings;
}

std::vector<u64> lay_out_process(Tracee& tracee, const ProgramStart& start) {
  constexpr u64 kStackGuardBytes = 1 << 20;
  constexpr u64 kLoaderBytesMax = 2 << 20;
  AuxiliaryVector auxiliary = read_auxiliary_vector(tracee);
  const Address stack = cpu::kCeiling - align_up(start.stack_bytes, kLoaderBytesMax);
  const Relocation moved{.program = auxiliary[AT_PHDR] & ~(kPageBytes - 1),
                         .loader = auxiliary[AT_BASE],
                         .new_loader = stack - kStackGuardBytes - kLoaderBytesMax};
  std::vector<SystemCall> calls = plan_layout(mappings_of(tracee), moved);
  calls.push_back(map_fixed(stack, cpu::kCeiling, PROT_READ | PROT_WRITE));
  calls.push_back(map_fixed(stack - kStackGuardBytes, stack, PROT_NONE));
  for (const Result result : tracee.inject(calls)) {
    errno = static_cast<int>(-result);
    checked(result < 0 ? -1 : 0, "lay out a program's memory (see ulimit -v)");
  }
  for (const u64 key : std::array<u64, 3>{AT_PHDR, AT_BASE, AT_ENTRY}) {
    auxiliary[key] = moved(auxiliary[key]);
  }
  for (const u64 key : std::array<u64, 4>{AT_UID, AT_EUID, AT_GID, AT_EGID}) {
    auxiliary[key] = kUserId;
  }
  auxiliary[AT_SYSINFO_EHDR] = kVdsoAddress;
  const Address top = build_stack(tracee, start, auxiliary);
  cpu::Registers& registers = tracee.registers();
  registers = cpu::at_program_start(registers, moved(cpu::next_instruction(registers)), top);
  std::vector<u64> words;
  for (const auto& [key, value] : auxiliary) words.insert(words.end(), {key, value});
  words.insert(words.end(), {AT_NULL, 0});
  return words;
}

}  // namespace snowflk::supervisor
