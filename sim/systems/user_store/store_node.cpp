#include "sim/systems/user_store/store_node.hpp"

#include "sim/systems/user_raft/raft_mirror.hpp"
#include "sim/systems/user_store/store_server.hpp"

namespace snowflk::sim {

std::unique_ptr<AnyServer> StoreNode::start_server(UserHost& host) {
  return std::make_unique<StoreServer>(host, observed_state_, *code().store, time_scale_,
                                       other_stored_values());
}

void StoreNode::submit(AnyServer& server, UserHost& /*host*/, const UserCall& user_call) {
  dynamic_cast<StoreServer&>(server).on_request(user_call.number, user_call.bytes);
}

Finding StoreNode::replay_without_side_effects(const std::function<Finding()>& replay_calls) {
  StoreObservedState saved_state = std::exchange(
      observed_state_, {.starts = observed_state_.starts,
                        .received_request_count = observed_state_.received_request_count});
  Finding finding = replay_calls();
  observed_state_ = std::move(saved_state);
  return finding;
}

void StoreNode::start(const InMemoryStep& step, Incarnation incarnation, u64 entropy) {
  observed_state_ = {.starts = incarnation.value,
                     .received_request_count = observed_state_.received_request_count};
  UserNode::start(step, incarnation, entropy);
}

void StoreNode::step(const node::Now& now, const node::Input& input, node::Effects& effects) {
  observed_state_.actions.clear();
  UserNode::step(now, input, effects);
}

void StoreNode::on_request(const InMemoryStep& step, const node::ClientRequest& request) {
  call(step, {.kind = UserCall::Kind::request,
              .number = observed_state_.add_request(step, {request.client, request.request}),
              .bytes = std::string{as_text(request.command)}});
}

void StoreNode::after_step(World& world, const node::Effects& effects) {
  UserNode::after_step(world, effects);
  if (!is_fault_targeting_active(world)) return;
  for (const StoreAction& action : observed_state_.actions) {
    if (action.kind != StoreAction::Kind::reached) continue;
    world.fault_targeter().observe_named_trigger(action.name, options().self, world.now());
  }
}

AnyStoreNode* StoreNode::store_node() const {
  const auto* store_server = dynamic_cast<const StoreServer*>(server());
  return store_server == nullptr ? nullptr : &store_server->node();
}

std::string StoreNode::describe_threads() const {
  return store_node() == nullptr ? "" : store_node()->describe_threads();
}

void StoreNode::add_to_digest(Digest& digest) const {
  for (const UserCall& user_call : calls()) digest.add(hash64(as_bytes(user_call.answer), 0));
}

void StoreNode::walk_reported_state(state::Visitor& visitor) const {
  state::walk_member<true>(visitor, "store", observed_state_);
  state::walk_member<true>(visitor, "raft", RaftMirror{});  // Saved state digests include it.
}

}  // namespace snowflk::sim
