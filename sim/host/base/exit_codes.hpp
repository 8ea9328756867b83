// Process exit codes. Scripts and job schedulers depend on them, so they never change.
#pragma once

#include <cstdint>
#include <string_view>

namespace snowflk::host {

enum class Exit : std::uint8_t {
  pass = 0,
  usage = 1,
  environment = 2,
  safety = 3,
  liveness = 4,
  linearizability = 5,
  nondeterminism = 6,
  assertion = 7,
  unfinished = 8,
  diverged = 9,
  found = 42,  // campaigns return this instead of 3 to 7, or if inconclusive; do not retry
};

/// The description in `snowflk --help`; empty for an unassigned code.
constexpr std::string_view exit_code_description(Exit code) {
  switch (code) {
    case Exit::pass: return "pass";
    case Exit::usage: return "the usage, configuration or scenario is wrong";
    case Exit::environment: return "the environment or I/O failed; a retry may help";
    case Exit::safety: return "a safety property does not hold";
    case Exit::liveness: return "a liveness property does not hold";
    case Exit::linearizability: return "the client history is not linearizable";
    case Exit::nondeterminism: return "the same seed gave two different runs";
    case Exit::assertion: return "an assertion failed, or the run crashed";
    case Exit::unfinished: return "no verdict: stopped early, or inconclusive";
    case Exit::diverged: return "a replay differs from its recording";
    case Exit::found: return "a campaign failed or was inconclusive; do not retry";
  }
  return {};
}

}  // namespace snowflk::host
