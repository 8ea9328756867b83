// One incarnation of a user's Raft or store in a protocol node. It turns the node's inputs into
// calls, and what they change in a Raft into events.
#pragma once

#include "sim/protocol/raft_mirror.hpp"
#include "sim/protocol/registers.hpp"
#include "sim/protocol/user_instance.hpp"

namespace snowflk::sim {

class UserNode {
 public:
  UserNode(const ProtocolStep& step, Incarnation incarnation, u64 entropy, const AnyProtocol& raft);

  /// Forgets calls() and printed().
  void begin_step();
  void on_frame(const ProtocolStep& step, const node::FrameReceived& input);
  void on_deadline(const ProtocolStep& step);
  void propose(const ProtocolStep& step, Bytes command);
  /// REQUIRES: it is a store.
  void on_request(const ProtocolStep& step, const node::ClientRequest& request);
  /// Ends each step: it reports the writes that have completed.
  void settle(const ProtocolStep& step, Registers& /*unused*/);
  /// Destroys the user's object. The view stays as it was.
  void crash() { instance_.destroy(); }

  [[nodiscard]] Instant deadline() const { return host_state().deadline; }
  /// REQUIRES: it is a Raft.
  [[nodiscard]] RaftView view() const { return mirror_.view(); }
  /// After it, the class is called no more. Its sentence follows "node 2".
  [[nodiscard]] const Finding& finding() const { return finding_; }
  [[nodiscard]] const AnyProtocol& protocol() const { return *raft_; }
  /// The calls of the last step, and what a program has printed in them.
  [[nodiscard]] std::span<const UserCall> calls() const { return calls_; }
  [[nodiscard]] const std::string& printed() const { return printed_; }
  /// The simulator cannot see inside the user's object, so these are all of its state.
  [[nodiscard]] const RaftMirror& mirror() const { return mirror_; }
  [[nodiscard]] const UserHost::State& host_state() const { return instance_.host().state(); }

 private:
  void call(const ProtocolStep& step, UserCall call);
  /// Lets the mirror see what the last call has changed.
  void look(const ProtocolStep& step, NodeId from = {});

  const AnyProtocol* raft_;
  UserInstance instance_;
  RaftMirror mirror_;
  u64 reported_ = 0;  // the last write that on_written() got
  Finding finding_;
  std::vector<UserCall> calls_;
  std::string printed_;
};

}  // namespace snowflk::sim
