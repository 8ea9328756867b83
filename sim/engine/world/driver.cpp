#include "sim/engine/world/driver.hpp"

#include <string>
#include <utility>

#include "core/trace/digest.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/base/user/watchdog.hpp"
#include "sim/engine/network/network.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {
namespace {

/// Executes the effects of one step. Borrows the world and the host.
class WorldDriver {
 public:
  WorldDriver(World& world, Host& host, std::vector<SendResult>& notes)
      : world_(world), host_(host), send_results_(notes) {}

  void record(std::span<const node::Event> events);
  void perform(const bitcask::DiskOp& op);
  void perform(const bitcask::DiskRead& read);
  void perform(const node::Send& send);
  void perform(const node::Reply& reply);
  void perform(const node::Halt& halt);
  void wake_at(Instant deadline);

 private:
  /// Fires any crash trigger for this effect. Returns true if the crash precedes the effect. Once a
  /// trigger has fired, the step's remaining effects are dropped.
  bool crashes_before(std::string_view effect);
  [[nodiscard]] bool is_crashing() const { return world_.supervisor().crash_is_triggered(); }

  World& world_;
  Host& host_;
  std::vector<SendResult>& send_results_;
};

static_assert(node::Driver<WorldDriver>);

bool WorldDriver::crashes_before(std::string_view effect) {
  return !world_.supervisor().crash_triggers().empty() &&
         world_.supervisor().fire_crash_trigger(host_, effect, world_.current(), world_.now());
}

void WorldDriver::record(std::span<const node::Event> events) {
  if (!events.empty()) host_.node->on_events(world_, host_, events);
}

// Crash triggers on disk operations fire at completion (dispatch.cpp), not at submission.
void WorldDriver::perform(const bitcask::DiskOp& op) {
  if (is_crashing()) return;
  host_.disk.issue(op, world_.schedule(), host_.starts, world_.current());
}

void WorldDriver::perform(const bitcask::DiskRead& read) {
  if (is_crashing()) return;
  host_.disk.issue(read, world_.schedule(), host_.starts, world_.current());
}

void WorldDriver::perform(const node::Send& send) {
  if (is_crashing()) return;
  if (!world_.supervisor().crash_triggers().empty() && crashes_before(frame_name(send.frame))) {
    return;
  }
  send_results_.push_back(world_.links().send(host_.id, send, world_.event_context()));
}

void WorldDriver::perform(const node::Reply& reply) {
  if (is_crashing()) return;
  if (crashes_before("reply")) return;
  world_.clients().answer(reply, world_.schedule(), world_.current());
}

// `drive()` handles a halt after all other effects.
void WorldDriver::perform(const node::Halt&) {}

void WorldDriver::wake_at(Instant deadline) {
  if (host_.deadline != deadline) host_.deadline_cause = world_.current();
  host_.set_deadline(deadline, world_.schedule());
}

}  // namespace

bool is_fault_targeting_active(const World& world) {
  return world.faults().options().targeted_fault_every != Duration{0} && !world.healed();
}

void schedule_targeted_fault(World& world, NodeId node, EventId cause) {
  world.schedule().push_immediate(ScheduledEvent{.at = world.now(),
                                                 .cause = cause,
                                                 .argument = Faults::targeted_fault_argument(node),
                                                 .kind = EventKind::fault});
}

void drive(World& world, Host& host, const node::Input& input, StepRecord& record) {
  SNOWFLK_ASSERT(host.running);
  SNOWFLK_ASSERT(!host.paused);
  node::Effects& effects = world.buffers().effects;
  record.stepped = true;
  if (world.buffers().tap != nullptr) (*world.buffers().tap)(host, input, record);
  host.node->before_step(world);
  step_progress_counter() = step_progress_counter() + 1;
  host.node->step(host.clock.now(world.now()), input, effects);
  step_progress_counter() = step_progress_counter() + 1;
  WorldDriver driver{world, host, world.buffers().notes};
  node::perform(effects, driver);

  host.node->after_step(world, effects);
  if (is_fault_targeting_active(world) &&
      world.fault_targeter().observe(host.id, host.node->phase(), host.replica().raft(), effects,
                                     world.now())) {
    schedule_targeted_fault(world, host.id, world.current());
  }
  if (const u32 ppm = world.faults().options().fault_after_request_ppm;
      ppm != 0 && std::holds_alternative<node::ClientRequest>(input) == effects.replies.empty() &&
      chance_ppm(world.faults().target_stream(FaultClass::targeted), ppm)) {
    schedule_targeted_fault(world, host.id, world.current());
  }
  // A Halt stops the process, unless a crash trigger is about to kill it.
  if (effects.halt.empty() || world.supervisor().crash_is_triggered()) return;
  world.supervisor().halt(host, effects.halt.front().kind, world.lifecycle_context());
  record.stopped = true;
}

void add_effects(Digest& digest, const node::Effects& effects) {
  for (const node::Send& send : effects.sends) {
    digest.add(u64{send.to.value} << 32 | static_cast<u64>(send.channel));
    digest.add(frame_hash(send.frame));
  }
  for (const node::Reply& reply : effects.replies) {
    digest.add(reply.client.value);
    digest.add(reply.request.value);
    digest.add(frame_hash(reply.reply));
  }
  for (const bitcask::DiskOp& op : effects.disk) {
    digest.add(op.sequence << 8 | static_cast<u64>(op.lane) << 4 | op.action.index());
    std::visit(Overloaded{[&](const bitcask::Write& write) {
                            trace::add_field(digest, write.file);
                            digest.add(write.offset);
                            digest.add(frame_hash(write.bytes));
                          },
                          [&](const auto& action) { trace::add_field(digest, action); }},
               op.action);
  }
  for (const bitcask::DiskRead& read : effects.reads) trace::add_field(digest, read);
  for (const node::Halt& halt : effects.halt) digest.add(static_cast<u64>(halt.kind));
  for (const node::Event& event : effects.events) trace::add(digest, event);
  digest.add(static_cast<u64>(effects.deadline.value));
}

}  // namespace snowflk::sim
