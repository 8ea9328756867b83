// One incarnation of a user's Raft in a protocol node. It makes the calls of snowflk/protocol.hpp.
#pragma once

#include <memory>

#include "sim/protocol/raft_mirror.hpp"
#include "sim/protocol/registers.hpp"
#include "sim/protocol/user_host.hpp"

namespace snowflk::sim {

/// It never moves, because the user's object may keep its Host.
class UserRaft {
 public:
  UserRaft(const ProtocolStep& step, Incarnation incarnation, u64 entropy, const AnyProtocol& raft);
  /// Unless the class is copyable, the copy can be looked at but takes no step.
  UserRaft(const UserRaft& other);
  UserRaft& operator=(const UserRaft&) = delete;
  ~UserRaft() { crash(); }

  void on_frame(const ProtocolStep& step, const node::FrameReceived& input);
  void on_deadline(const ProtocolStep& step);
  void propose(const ProtocolStep& step, Bytes command);
  /// Ends each step: it reports the writes that have completed.
  void settle(const ProtocolStep& step, Registers& /*unused*/);
  /// Destroys the user's object. The view stays as it was.
  void crash();

  [[nodiscard]] Instant deadline() const { return host_.state().deadline; }
  [[nodiscard]] RaftView view() const { return mirror_.view(); }
  /// After it, the class is called no more. Its sentence follows "node 2".
  [[nodiscard]] const Finding& finding() const { return finding_; }
  /// The simulator cannot see inside the user's object, so these are all of its state.
  [[nodiscard]] const RaftMirror& mirror() const { return mirror_; }
  [[nodiscard]] const UserHost::State& host_state() const { return host_.state(); }

 private:
  template <class Call>
  void guarded(const ProtocolStep& step, const char* function, const Call& call);
  /// Lets the mirror see what the last call has changed.
  void look(const ProtocolStep& step, NodeId from = {});

  UserHost host_;
  RaftMirror mirror_;
  u64 reported_ = 0;  // the last write that on_written() got
  Finding finding_;
  std::unique_ptr<AnyServer> server_;
};

}  // namespace snowflk::sim
