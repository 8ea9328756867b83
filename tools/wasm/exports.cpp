// The functions that tools/viewer/src/play/simulator.ts calls.
//
// The caller writes its input strings into the buffers that `inputBuffer` returns. Each operation
// returns whether it succeeded; `answer` then points to its result or error message.
#include <array>
#include <cstdio>
#include <cstdlib>

#include "core/base/assert.hpp"
#include "sim/report/play/playground.hpp"
#include "snowflk/protocol.hpp"

/// The main() of examples/my_raft.cpp.
int main_of_example(int argc, char** argv);

namespace snowflk {
namespace {

struct Instance {
  sim::play::Playground playground;
  std::array<std::string, 2> input_strings;  // the scenario, and the steps of an action
  std::string answer;
};

Instance& instance() {
  static Instance singleton;
  return singleton;
}

bool store_result(sim::play::Playground::ReportOrError answer) {
  instance().answer = answer ? std::move(*answer) : answer.error();
  return answer.has_value();
}

}  // namespace

int run_program(const AnyProtocol& raft, int /*argc*/, char** /*argv*/) {
  instance().playground = sim::play::Playground{&raft};
  return 0;
}

extern "C" {

/// With `is_example`, nodes run examples/my_raft.cpp with the bug named by the first input string.
[[clang::export_name("begin")]] void snowflk_begin(bool is_example) {
  set_assert_handler([](const AssertInfo& info) {
    std::fprintf(stderr, "%s:%d: the assertion `%s` fails", info.file, info.line, info.expression);
  });
  if (!is_example) return;
  ::setenv("MISTAKE", instance().input_strings[0].c_str(), 1);
  main_of_example(0, nullptr);
}

[[clang::export_name("inputBuffer")]] char* snowflk_input_buffer(u32 text, u32 size) {
  instance().input_strings[text].resize(size);
  return instance().input_strings[text].data();
}
[[clang::export_name("answer")]] const char* snowflk_answer() { return instance().answer.data(); }
[[clang::export_name("answerSize")]] u32 snowflk_answer_size() { return instance().answer.size(); }

[[clang::export_name("open")]] bool snowflk_open() {
  return store_result(instance().playground.open(instance().input_strings[0]));
}
[[clang::export_name("extend")]] bool snowflk_extend() {
  return store_result(instance().playground.extend(instance().input_strings[0]));
}
[[clang::export_name("act")]] bool snowflk_act(u32 event, u32 notes, u64 microseconds) {
  const auto& [text, steps] = instance().input_strings;
  return store_result(
      instance().playground.apply_steps_at(text, {event, notes, microseconds}, steps));
}
[[clang::export_name("runSeed")]] bool snowflk_run_seed(u32 seed) {
  return store_result(instance().playground.run_for_verdict(instance().input_strings[0], seed));
}

// WASI's C++ library has no exceptions. A throw aborts the instance, and the UI reports it.
void* __cxa_allocate_exception(std::size_t /*size*/) noexcept {
  std::fputs("an exception was thrown, which this WebAssembly build cannot handle", stderr);
  std::abort();
}
void __cxa_throw(void*, void*, void (*)(void*)) { std::abort(); }
}

}  // namespace snowflk
