// How an emulated system call ends without a result.
#pragma once

#include <cerrno>
#include <exception>
#include <stdexcept>
#include <string>
#include <system_error>

#include "core/base/types.hpp"

namespace snowflk::supervisor {

/// The result of a system call: a value, or a negated errno.
using Result = i64;
/// An address in a supervised process.
using Address = u64;

/// Ends the current call with an errno. Frequent errors, such as EAGAIN, are returned instead.
struct CallError : std::exception {
  explicit CallError(int error) : code(error) {}
  int code;
};

[[noreturn]] inline void fail(int error) { throw CallError{error}; }

inline void require(bool condition, int error) {
  if (!condition) fail(error);
}

/// Ends the run without a verdict. Inventing a result instead would blame the program for our gap.
struct Limit : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// Returns the result of one of the supervisor's own system calls, or throws a Limit.
template <class T>
T checked(T result, const char* action) {
  if (result != static_cast<T>(-1)) return result;
  throw Limit{std::string{"the supervisor cannot "} + action + ": " +
              std::generic_category().message(errno)};
}

}  // namespace snowflk::supervisor
