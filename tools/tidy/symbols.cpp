// Checks that the core does no I/O: its archive may import only the symbols on this allowlist.
#include <algorithm>
#include <array>
#include <set>

#include "tools/tidy/tidy.hpp"

namespace snowflk::tidy {
namespace {

// Memory allocation, copying and comparison, and abort().
constexpr std::array<std::string_view, 11> kAllowedSymbols{
    "abort",  "memchr", "memcmp", "memcpy", "memmove", "memset", "strlen",
    "bcmp",    // clang replaces memcmp() == 0 by it
    "_Znwm",   // operator new(unsigned long)
    "_ZdlPv",  // operator delete(void*)
    "_ZdlPvm"  // operator delete(void*, unsigned long)
};
constexpr std::array kAllowedPrefixes{
    // std::__throw_*: called when, for example, a container cannot grow. The core catches no
    // exceptions, so these terminate the process.
    std::string_view{"_ZSt17__throw_"},
    std::string_view{"_ZSt20__throw_"},
    std::string_view{"_ZSt24__throw_"},
    std::string_view{"_ZSt28__throw_"},
    std::string_view{"_ZSt19__throw_"},
    std::string_view{"_ZSt25__throw_"},
    std::string_view{"_ZSt18_Rb_tree_"},  // std::map balances its tree with these
    std::string_view{"_ZSt28_Rb_tree_"},
    std::string_view{"_ZSt29_Rb_tree_"},
    // std::string's own functions.
    std::string_view{"_ZNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEE"},
    std::string_view{"_ZNKSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEE"},
    // Emitted by the compiler for popcount, CPU feature detection and stack protection.
    std::string_view{"__popcount"},
    std::string_view{"__cpu_"},
    std::string_view{"__stack_chk_fail"},
    // Runtime support for virtual functions and function-local statics.
    std::string_view{"__cxa_pure_virtual"},
    std::string_view{"__cxa_guard_"},
    std::string_view{"__cxa_atexit"},
    std::string_view{"__dso_handle"},
    std::string_view{"_GLOBAL_OFFSET_TABLE_"},
};

bool is_allowed_symbol(std::string_view symbol) {
  if (std::ranges::find(kAllowedSymbols, symbol) != kAllowedSymbols.end()) return true;
  return std::ranges::any_of(kAllowedPrefixes,
                             [&](std::string_view start) { return symbol.starts_with(start); });
}

}  // namespace

std::vector<Finding> check_symbols(std::string_view archive, std::string_view nm) {
  std::set<std::string_view> defined_symbols;
  std::set<std::string_view> undefined_symbols;
  for (const std::string_view line : lines_of(nm)) {
    const std::size_t name_end = line.find(' ');
    // Skip the heading of an archive member.
    if (name_end == std::string_view::npos || name_end + 1 >= line.size()) continue;
    const char type = line[name_end + 1];
    if (line.ends_with(':')) continue;
    const bool is_undefined = type == 'U' || type == 'w' || type == 'v';
    (is_undefined ? undefined_symbols : defined_symbols).insert(line.substr(0, name_end));
  }
  std::vector<Finding> findings;
  const std::string path{archive};
  if (defined_symbols.empty()) {
    findings.push_back({path, 0, "no symbols at all: is it an archive?"});
  }
  for (const std::string_view symbol : undefined_symbols) {
    if (defined_symbols.contains(symbol) || is_allowed_symbol(symbol)) continue;
    findings.push_back(
        {path, 0, "imports " + std::string{symbol} + ", which is not on the core's allowlist"});
  }
  return findings;
}

}  // namespace snowflk::tidy
