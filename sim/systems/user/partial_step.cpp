#include "sim/systems/user/partial_step.hpp"

#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

// A crash matters most where it takes back something that another machine has already seen.
std::optional<CrashTrigger> PartialStep::draw_crash(std::string_view effect, bool is_risky) {
  constexpr u32 kOrdinaryCallDivisor = 32;
  const u32 ppm = world_->faults().options().partial_step_ppm;
  // A script begins after the first start of the nodes, so it could not repeat a crash there.
  if (ppm == 0 || world_->healed() || world_->now() == VirtualTime{}) return {};
  Prng& prng = world_->faults().target_stream(FaultClass::crash_at_io);
  if (!chance_ppm(prng, is_risky ? ppm : ppm / kOrdinaryCallDivisor) ||
      !world_->system().faults->may_crash(*world_, node_)) {
    return {};
  }
  return CrashTrigger{.node = node_,
                      .effect = std::string{effect},
                      .before = true,
                      .crash = CrashKind::machine,
                      .auto_restart = true};
}

bool PartialStep::admit(HostCall call) {
  if (world_ == nullptr || call == HostCall::local) return !crash_;
  if (may_be_cut_short_ && !crash_) {
    calls_ += 1;
    crash_ = world_->supervisor().crash_triggers().fire(node_, kCallEffect, false, world_->now());
    if (!crash_ && calls_ > 1) {
      crash_ = draw_crash(kCallEffect, has_replied_ || (has_sent_ && call == HostCall::store));
    }
  }
  if (crash_) {
    has_lost_write_ = has_lost_write_ || call == HostCall::store || call == HostCall::write;
    return false;
  }
  has_sent_ = has_sent_ || call == HostCall::send;
  has_replied_ = has_replied_ || call == HostCall::reply;
  has_begun_write_ = has_begun_write_ || call == HostCall::write;
  return true;
}

void PartialStep::finish() {
  if (crash_) {
    crash_->nth = calls_;  // for a recording of this run
  } else if (has_begun_write_ && (has_sent_ || has_replied_) &&
             !world_->supervisor().crash_is_triggered()) {
    crash_ = draw_crash("sync", true);
  }
  if (crash_) world_->supervisor().trigger_crash(*crash_, world_->current());
  world_ = nullptr;
}

}  // namespace snowflk::sim
