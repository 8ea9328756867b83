// echo: a node returns what it is sent.
#include <fmt/format.h>

#include "sim/workload/maelstrom/workloads.hpp"

namespace snowflk::sim::maelstrom {
namespace {

class EchoGenerator final : public Generator {
 public:
  [[nodiscard]] std::unique_ptr<Generator> clone() const override {
    return std::make_unique<EchoGenerator>();
  }
  // Only text that Maelstrom could send, because some nodes parse their input by hand.
  Request next(u32 /*client*/, Prng& prng) override {
    return {"echo", fmt::format("Please echo {}", prng.below(128))};
  }
};

Findings check_echo(const History& history, const WorkloadSettings& /*settings*/) {
  for (const Call& call : calls_of(history)) {
    if (call.is_ok() && call.result() != call.argument()) {
      return {
          finding("echo", "",
                  fmt::format("the echo of {} is {}", shown(call.argument()), shown(call.result())),
                  {call})};
    }
    if (!call.is_ok() && call->outcome != Outcome::pending) {
      return {finding("availability", "echo", "an echo is not answered", {call})};
    }
  }
  return {};
}

constexpr std::array kEchoFunctions{Function{"echo", "echo", kAnyValue, "echo", kAnyValue}};

}  // namespace

const WorkloadSpec kEcho{
    .name = "echo",
    .functions = kEchoFunctions,
    .make_generator = [](const WorkloadSettings&) { return EchoGenerator{}.clone(); },
    .check = check_echo};

}  // namespace snowflk::sim::maelstrom
