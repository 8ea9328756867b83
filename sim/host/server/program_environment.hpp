// The variables that every supervised program gets.
#pragma once

#include <string>
#include <vector>

namespace snowflk::host {

/// Turns off what the supervisor cannot control, and makes the findings of sanitizers fatal.
inline std::vector<std::string> repeatable_environment() {
  return {"PYTHONDONTWRITEBYTECODE=1",
          "ASAN_OPTIONS=detect_leaks=0:verify_asan_link_order=0",  // LeakSanitizer needs ptrace.
          "UBSAN_OPTIONS=halt_on_error=1:print_stacktrace=1",
          "GORACE=halt_on_error=1",
          "ERL_ZFLAGS=+sbwt none +sbwtdcpu none +sbwtdio none",  // Erlang must not busy-wait.
          "OPENSSL_ia32cap=~0x4000000000000000:~0x40000"};  // It must not use RDRAND and RDSEED.
}

}  // namespace snowflk::host
