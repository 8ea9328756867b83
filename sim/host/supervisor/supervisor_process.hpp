// A child process in which a supervisor answers requests, one at a time.
#pragma once

#include <optional>
#include <string>

#include "sim/host/supervisor/base/real_file.hpp"
#include "sim/host/supervisor/base/service.hpp"

namespace snowflk::supervisor {

inline constexpr const char* kNoSupervisor = "the supervisor has not started, or was killed";

class SupervisorProcess {
 public:
  /// Only the child uses `service`. REQUIRES: SIGPIPE is ignored.
  explicit SupervisorProcess(Service&& service);
  SupervisorProcess(const SupervisorProcess&) = delete;
  SupervisorProcess& operator=(const SupervisorProcess&) = delete;
  /// Waits until all programs have ended.
  ~SupervisorProcess();

  /// False in a copy that fork() has made.
  [[nodiscard]] bool is_own() const { return ::getpid() == parent_; }
  /// Returns nullopt if the child is gone.
  [[nodiscard]] std::optional<std::string> exchange(const std::string& request) const;

 private:
  // With a socket pair, each read would wake the other side needlessly.
  RealFile requests_;
  RealFile answers_;
  pid_t parent_ = ::getpid();
  pid_t child_ = -1;
};

}  // namespace snowflk::supervisor
