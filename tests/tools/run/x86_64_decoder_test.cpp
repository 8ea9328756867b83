// Breakpoints go only where an instruction begins.
#include "sim/host/supervisor/tracing/x86_64_decoder.hpp"

#include <string>

#include "tests/catch.hpp"

namespace snowflk::supervisor::cpu {
namespace {

TEST_CASE("a byte that looks like a call inside another instruction is none") {
#ifdef __x86_64__
  const std::string call = "\xe8\x01\x02\x03\x04";
  for (const std::string instruction : {
           "\x55",                                      // push rbp
           "\xb8\xe8\xe8\xe8\xe8",                      // mov eax, imm32
           "\x48\xb8\xe8\xe8\xe8\xe8\xe8\xe8\xe8\xe8",  // mov rax, imm64
           "\x66\xb8\xe8\xe8",                          // mov ax, imm16
           "\x48\x8b\x45\xe8",                          // mov rax, [rbp - 24]
           "\x48\x8b\x05\xe8\xe8\xe8\xe8",              // mov rax, [rip + disp32]
           "\xc7\x44\x24\xe8\xe8\xe8\xe8\xe8",          // mov dword [rsp - 24], imm32
           "\x0f\x85\xe8\xe8\xe8\xe8",                  // jne rel32
       }) {
    CHECK(find_calls(instruction + call + "\xc3") == std::vector{instruction.size()});
  }
  CHECK(find_calls(call + "\xb8\x01").empty());  // The function ends within an instruction.
#endif
}

}  // namespace
}  // namespace snowflk::supervisor::cpu
