#include "sim/host/supervisor/tracing/symbols.hpp"

#include <cxxabi.h>

#include <algorithm>
#include <cstdlib>

namespace snowflk::supervisor {
namespace {

std::string demangled(const std::string& name) {
  const std::unique_ptr<char, void (*)(void*)> text{
      abi::__cxa_demangle(name.c_str(), nullptr, nullptr, nullptr), std::free};
  return text && name.starts_with("_Z") ? text.get() : name;
}

Symbols::Functions read_functions(const Mapping& first) {
  constexpr u64 kSectionBytesMax = 256 << 20;
  const RealFile file{::open(first.name.c_str(), O_RDONLY | O_CLOEXEC)};
  if (!file.is_open()) return {};
  const auto header = value_from<Elf64_Ehdr>(file.read(0, sizeof(Elf64_Ehdr)));
  const auto section = [&](u64 index) {
    constexpr u64 kBytes = sizeof(Elf64_Shdr);
    return value_from<Elf64_Shdr>(file.read(header.e_shoff + index * kBytes, kBytes));
  };
  const auto contents = [&](const Elf64_Shdr& it) {
    return file.read(it.sh_offset, std::min(it.sh_size, kSectionBytesMax));
  };
  const Address base = header.e_type == ET_DYN ? first.begin : 0;
  Symbols::Functions functions;
  for (u64 index = 0; index < header.e_shnum; ++index) {
    const Elf64_Shdr table = section(index);
    if (table.sh_type != SHT_SYMTAB && table.sh_type != SHT_DYNSYM) continue;
    const std::string symbols = contents(table);
    const std::string names = contents(section(table.sh_link));
    for (std::size_t at = 0; at < symbols.size(); at += sizeof(Elf64_Sym)) {
      const auto symbol = value_from<Elf64_Sym>(std::string_view{symbols}.substr(at));
      if (ELF64_ST_TYPE(symbol.st_info) != STT_FUNC || symbol.st_name >= names.size()) continue;
      functions[base + symbol.st_value] = {symbol.st_size, &names[symbol.st_name]};
    }
  }
  return functions;
}

}  // namespace

const Symbols::Functions& Symbols::functions_in(const Mapping& mapping) {
  const auto [entry, is_new] = functions_.try_emplace(mapping.name);
  if (is_new) {
    entry->second = read_functions(*std::ranges::find(mappings_, mapping.name, &Mapping::name));
  }
  return entry->second;
}

std::string_view Symbols::function_at(Address address) {
  const auto mapping = std::ranges::upper_bound(mappings_, address, {}, &Mapping::end);
  if (mapping == mappings_.end() || address < mapping->begin || mapping->permissions[2] != 'x' ||
      !mapping->name.starts_with('/')) {
    return {};
  }
  const Functions& functions = functions_in(*mapping);
  const auto next = functions.upper_bound(address);
  if (next == functions.begin()) return {};
  const auto& [begin, function] = *std::prev(next);
  return address - begin < function.size ? std::string_view{function.name} : "";
}

std::vector<std::string> guess_stack(Tracee& tracee) {
  constexpr std::size_t kStackBytes = 16 << 10;
  constexpr std::size_t kFunctionsMax = 8;
  Symbols symbols{tracee};
  std::vector<std::string> functions;
  const auto add = [&](std::string_view name) {
    if (!name.empty()) functions.push_back(demangled(std::string{name}));
  };
  add(symbols.function_at(cpu::next_instruction(tracee.registers())));
  const std::string stack = tracee.try_read(cpu::stack_pointer(tracee.registers()), kStackBytes);
  for (std::size_t at = 0; at < stack.size() && functions.size() < kFunctionsMax;
       at += sizeof(u64)) {
    const auto word = value_from<Address>(std::string_view{stack}.substr(at));
    const std::string_view name = symbols.function_at(word - 1);
    if (name.empty()) continue;
    const auto code = value_from<u64>(tracee.try_read(word - sizeof(u64), sizeof(u64)));
    if (cpu::ends_with_function_call(code)) add(name);
  }
  return functions;
}

}  // namespace snowflk::supervisor
