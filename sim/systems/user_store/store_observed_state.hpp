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
    show,
    post  // a message to kOutsideNetwork
  };
  Kind kind = Kind::request;
  std::string name{};
  std::string value{};
};

/// A node that may send messages of any name can send to this id. Its system then delivers them.
inline constexpr u32 kOutsideNetwork = 0;

/// Begins a command that only the node understands. It becomes a read without a key, whose `value`
/// is the rest of the command. The result is one line of text.
inline constexpr std::string_view kOpaqueCommandPrefix = "\xff";
/// Begins a result of such a command that leaves its outcome open.
inline constexpr std::string_view kUnknownOutcomePrefix = "error: ";
inline bool is_opaque(const stores::Request& request) {
  return request.operation == stores::Operation::read && !request.value.empty();
}

/// A request's id is a multiple of this, plus the id of its node.
constexpr u64 request_id_stride(u32 nodes) { return nodes < 10 ? 10 : 100; }

/// Returns nullopt unless `command` is opaque, a GET, a SET or a SET with IFEQ.
std::optional<stores::Request> parse_store_request(Bytes command);

struct StoreObservedState {
  /// Returns the request's id.
  u64 add_request(const InMemoryStep& step, RegisterStateMachine::Requester requester);
  void reply(const InMemoryStep& step, const stores::Request& request,
             const stores::Result& result);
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
