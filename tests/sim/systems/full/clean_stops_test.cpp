#include "sim/systems/full/check/node/clean_stops.hpp"
#include "core/machine/reply.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

WorldOptions rolling() {
  WorldOptions options;
  options.faults.stop_every = seconds(1);
  options.faults.stop_one_by_one = true;
  options.node.request_timeout = seconds(4);
  options.network.delay_mean = microseconds(100);
  return options;
}

/// Feeds the checker a simulated shutdown of node 2.
class ShutdownFixture {
 public:
  explicit ShutdownFixture(const WorldOptions& options = rolling()) : check_(options) {
    view_.node = NodeId{2};
    view_.undisturbed = true;
  }
  ShutdownFixture& is_told_to_stop() {
    view_.stop_requested = true;
    static_cast<void>(check_.observe(view_));
    view_.stop_requested = false;
    return *this;
  }
  std::string ends(Duration later, u64 failed_request_count) {
    const std::vector<node::Halt> halt{{.kind = node::HaltKind::stopped,
                                        .reason = "shutdown requested",
                                        .failed_request_count = failed_request_count}};
    view_.halt = halt;
    view_.clock = view_.clock + later;
    const Finding found = check_.observe(view_);
    view_.halt = {};
    return found ? found->sentence : "";
  }
  std::string answers(machine::ErrorKind kind) {
    std::vector<std::byte> bytes;
    machine::ReplyWriter{bytes}.error(kind, "TIMEOUT outcome unknown");
    const std::vector<node::Reply> replies{{.client = {}, .request = {}, .reply = bytes}};
    view_.replies = replies;
    const Finding found = check_.observe(view_);
    view_.replies = {};
    return found ? found->sentence : "";
  }

 private:
  GracefulShutdownChecker check_;
  StepView view_;
};

TEST_CASE("a stopping node may abandon requests only after its shutdown timeout") {
  // Four times the longest election timeout of 300 ms.
  CHECK(ShutdownFixture{}.is_told_to_stop().ends(milliseconds(1199), 0).empty());
  CHECK(ShutdownFixture{}.is_told_to_stop().ends(milliseconds(1200), 3).empty());
  CHECK(ShutdownFixture{}.is_told_to_stop().ends(milliseconds(1199), 3) ==
        "node 2 was asked to shut down, and exited at 0.000000 s without an answer to 3 accepted "
        "requests, though its grace period had not expired");
  CHECK(ShutdownFixture{}.ends(milliseconds(1), 3).empty());  // Nobody told it to stop.
}

TEST_CASE("where nodes are only stopped one by one, no outcome is unknown") {
  CHECK(!ShutdownFixture{}.answers(machine::ErrorKind::unknown).empty());
  CHECK(ShutdownFixture{}.answers(machine::ErrorKind::refused).empty());
  WorldOptions crashes = rolling();
  crashes.faults.process_crash_every = seconds(1);
  WorldOptions losses = rolling();
  losses.network.loss_ppm = 1;
  WorldOptions together = rolling();
  together.faults.stop_one_by_one = false;
  WorldOptions slow = rolling();
  slow.network.delay_mean = milliseconds(1);
  WorldOptions hasty = rolling();
  hasty.node.request_timeout = seconds(2);
  for (const WorldOptions& others : {crashes, losses, together, slow, hasty}) {
    CHECK(ShutdownFixture{others}.answers(machine::ErrorKind::unknown).empty());
  }
}

}  // namespace
}  // namespace snowflk::sim
