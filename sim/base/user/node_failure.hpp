// The ways in which a user's node ends a run by itself. Their sentences follow "node 2".
#pragma once

#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "sim/base/properties.hpp"
#include "sim/base/violation.hpp"

namespace snowflk::sim {

inline Violation against_interface(std::string what) {
  return violation_of("interface", std::move(what));
}

/// The node has crashed, or an assertion in it has failed. Two such failures are alike if their
/// sentences differ only in numbers.
inline Violation fatal(const std::string& what) {
  std::string rule = what;
  std::erase_if(rule, [](char letter) { return letter >= '0' && letter <= '9'; });
  return violation_of("assertion", what, rule);
}

/// The rule of a node that does not return. Each repetition of such a run takes seconds.
inline constexpr std::string_view kHangs = "hangs";

/// Makes a call of a user's class. If it can outlive a crash in the call, it returns that.
using CallGuard = std::optional<Violation> (*)(const std::function<void()>& call);
/// Null: a crash ends the process.
inline CallGuard& call_guard() {
  static CallGuard only = nullptr;
  return only;
}

/// A node in another process throws this.
struct NodeFailure : std::exception {
  NodeFailure(Violation found, std::string errors)
      : violation(std::move(found)), printed(std::move(errors)) {}
  Violation violation;
  std::string printed;  // on standard error
};

}  // namespace snowflk::sim
