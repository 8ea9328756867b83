// Failures of a user's node that end the run. The caller prefixes their messages with "node 2".
#pragma once

#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "sim/base/properties.hpp"
#include "sim/base/violation.hpp"

namespace snowflk::sim {

inline Violation interface_violation(std::string what) {
  return violation_of("interface", std::move(what));
}

/// Reports a crash or failed assertion in the node. Failures whose messages differ only in digits
/// count as the same failure.
inline Violation fatal(const std::string& what) {
  std::string rule = what;
  std::erase_if(rule, [](char letter) { return letter >= '0' && letter <= '9'; });
  return violation_of("assertion", what, rule);
}

/// `Violation::rule` for a hung node. Reproducing such a run takes seconds each time.
inline constexpr std::string_view kHangRule = "hangs";

/// Wraps a call into user code. Returns a violation if it catches a crash in the call.
using CallGuard = std::optional<Violation> (*)(const std::function<void()>& call);
/// The process-wide guard. If it is null, a crash in user code kills the process.
inline CallGuard& call_guard() {
  static CallGuard guard = nullptr;
  return guard;
}

/// Thrown when a node that runs in a separate process fails.
struct NodeFailure : std::exception {
  NodeFailure(Violation found, std::string errors)
      : violation(std::move(found)), printed(std::move(errors)) {}
  Violation violation;
  std::string printed;  // the node's stderr output
};

}  // namespace snowflk::sim
