// The externally visible state of a user's store node: pending requests and reported actions.
#pragma once

#include "sim/systems/in_memory/registers.hpp"
#include "snowflk/store_node.hpp"

namespace snowflk::sim {

/// An input that a store node handled or a Host call that it made, other than a peer message.
struct StoreAction {
  enum class Kind : u8 {
    request,
    timer,
    self_message,
    written,
    write,
    remove,
    reply,
    not_done,
    agree,
    reached,
    show
  };
  Kind kind = Kind::request;
  std::string name{};
  std::string value{};
};

/// Returns nullopt unless `command` is a GET, a SET or a SET with IFEQ.
std::optional<stores::Request> parse_store_request(Bytes command);

struct StoreObservedState {
  /// Returns the request's id: 10 times a counter, plus the node id.
  u64 add_request(NodeId self, RegisterStateMachine::Requester requester);
  void reply(const InMemoryStep& step, u64 request, const stores::Result& result);
  void refuse(const InMemoryStep& step, u64 request, NodeId suggested_node);

  u64 starts = 0;
  u64 received_request_count = 0;
  // The members below are reset at each start.
  std::map<u64, RegisterStateMachine::Requester> pending_requesters{};
  std::string label{};
  stores::Fields fields{};
  bool reports_recovering = false;
  std::string conflicting_answers{};   // describes two different answers to one write
  std::vector<StoreAction> actions{};  // actions taken in the last step
  SNOWFLK_STATE(starts, received_request_count, pending_requesters, label,
                SNOWFLK_NOT_STATE(fields), reports_recovering,
                SNOWFLK_NOT_STATE(conflicting_answers, actions));
};

}  // namespace snowflk::sim
