// The exchange with a supervisor, as a value. Real processes cannot be copied, so a copy starts
// its own supervisor when it is first used, and repeats all requests.
#pragma once

#include <memory>
#include <vector>

#include "sim/systems/server/server_program.hpp"

namespace snowflk::sim::server {

class SupervisorSession {
 public:
  SupervisorSession(const ServerProgram& program, const Setup& setup)
      : program_(&program), setup_(setup) {}
  SupervisorSession(const SupervisorSession& other)
      : program_(other.program_),
        setup_(other.setup_),
        requests_(other.requests_),
        digest_(other.digest_) {}
  SupervisorSession& operator=(const SupervisorSession&) = delete;
  ~SupervisorSession() = default;

  Response exchange(Request request) {
    if (!link_ && !catches_up()) {
      return {request.now,
              {{.kind = Report::Kind::limit, .text = "a repetition of the run differs from it"}}};
    }
    Response response = link_->exchange(request);
    digest_ = response.digest;
    requests_.push_back(std::make_shared<const Request>(std::move(request)));
    return response;
  }

  [[nodiscard]] u64 digest() const { return digest_; }

 private:
  bool catches_up() {
    link_ = program_->start_supervisor(setup_);
    u64 digest = 0;
    for (const auto& request : requests_) digest = link_->exchange(*request).digest;
    return digest == digest_;
  }

  const ServerProgram* program_;
  Setup setup_;
  std::vector<std::shared_ptr<const Request>> requests_;
  u64 digest_ = 0;
  std::unique_ptr<SupervisorLink> link_;
};

}  // namespace snowflk::sim::server
