#include "sim/systems/user_store/store_node.hpp"

#include <map>

#include "sim/systems/user_raft/raft_mirror.hpp"
#include "sim/systems/user_store/store_server.hpp"

namespace snowflk::sim {

std::unique_ptr<AnyServer> StoreNode::start_server(UserHost& host) {
  return std::make_unique<StoreServer>(host, front_, *code().store);
}

void StoreNode::submit(AnyServer& server, UserHost& /*host*/, const UserCall& made) {
  dynamic_cast<StoreServer&>(server).on_request(made.number, made.bytes);
}

Finding StoreNode::while_repeating(const std::function<Finding()>& repeat) {
  StoreObservedState kept =
      std::exchange(front_, {.starts = front_.starts, .requests = front_.requests});
  Finding finding = repeat();
  front_ = std::move(kept);
  return finding;
}

void StoreNode::start(const LightStep& step, Incarnation incarnation, u64 entropy) {
  front_ = {.starts = incarnation.value, .requests = front_.requests};
  UserNode::start(step, incarnation, entropy);
}

void StoreNode::step(const node::Now& now, const node::Input& input, node::Effects& effects) {
  front_.deeds.clear();
  UserNode::step(now, input, effects);
}

void StoreNode::on_request(const LightStep& step, const node::ClientRequest& request) {
  call(step, {.kind = UserCall::Kind::request,
              .number = front_.add_request(options().self, {request.client, request.request}),
              .bytes = std::string{as_text(request.command)}});
}

void StoreNode::after_step(World& world, const node::Effects& effects) {
  UserNode::after_step(world, effects);
  if (!targets_faults(world)) return;
  for (const StoreAction& action : front_.deeds) {
    if (action.kind != StoreAction::Kind::reached) continue;
    world.aim().observe_named_trigger(action.name, options().self, world.now());
  }
}

void StoreNode::add_to_digest(Digest& digest) const {
  for (const UserCall& made : calls()) digest.add(hash64(as_bytes(made.answer), 0));
}

// A store has only a monotonic clock, which stands still instead of jumping back.
void StoreNode::jump_clock(Host& host, Duration by, Schedule& schedule) const {
  if (by < Duration{0}) return host.clock.freeze_for(schedule.now(), Duration{-by.value});
  host.clock.advance(schedule.now(), by);
  host.set_drift(host.clock.drift_ppm(), schedule);  // Reschedules the node's timer.
}

/// Shuffles the inputs queued during a pause, keeping the order within each source. A resumed
/// process may handle its ready timers and sockets in any order.
void StoreNode::reorder_backlog(std::vector<Pending>& backlog, VirtualTime now) const {
  const auto seed = static_cast<u64>(now.value);
  std::multimap<u64, Pending> by_source;
  for (const Pending& one : backlog) {
    const u64 source = one.kind == EventKind::client_request ? one.argument : one.peer;
    by_source.emplace(mix64(seed + (source << 8) + static_cast<u64>(one.kind)), one);
  }
  backlog.clear();
  for (const auto& [place, one] : by_source) backlog.push_back(one);
}

void StoreNode::walk_reported_state(state::Visitor& visitor) const {
  state::walk_member<true>(visitor, "store", front_);
  state::walk_member<true>(visitor, "raft", RaftMirror{});  // Saved state digests include it.
}

}  // namespace snowflk::sim
