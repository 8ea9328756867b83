// Takes the place of the supervisor on other processors than x86-64.
#include "sim/host/supervisor/supervisor.hpp"

namespace snowflk::supervisor {
namespace {

class MissingSupervisor final : public sim::server::SupervisorLink {
 public:
  sim::server::Response exchange(const sim::server::Request& request) override {
    return {request.now,
            {{.kind = sim::server::Report::Kind::limit,
              .text = "unmodified programs run only on Linux for x86-64"}}};
  }
};

}  // namespace

std::unique_ptr<sim::server::SupervisorLink> start_supervisor(const sim::server::Setup& /*setup*/) {
  return std::make_unique<MissingSupervisor>();
}

}  // namespace snowflk::supervisor
