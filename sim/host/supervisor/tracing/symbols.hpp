// The names of the functions in a process, from the symbol tables of its files.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/host/supervisor/tracing/address_space.hpp"

namespace snowflk::supervisor {

class Symbols {
 public:
  struct Function {
    u64 size = 0;
    std::string name;  // mangled
  };
  using Functions = std::map<Address, Function>;

  explicit Symbols(const Tracee& tracee) : mappings_(mappings_of(tracee)) {}

  /// Those of the whole file that `mapping` belongs to.
  const Functions& functions_in(const Mapping& mapping);
  /// Empty if the address is in no known function.
  std::string_view function_at(Address address);

 private:
  std::vector<Mapping> mappings_;
  std::map<std::string, Functions> functions_;  // by file
};

/// The functions that the thread is in, the innermost first. They are guessed from the return
/// addresses on its stack, so one may be stale. REQUIRES: ptrace holds the thread.
std::vector<std::string> guess_stack(Tracee& tracee);

}  // namespace snowflk::supervisor
