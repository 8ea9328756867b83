// Owns the user's object and its host for one incarnation, and turns failed calls into violations.
//
// If the object is not copyable, a copy of this class rebuilds it on first use by replaying all
// earlier calls.
#pragma once

#include <functional>
#include <memory>

#include "sim/base/step_view.hpp"
#include "sim/base/user/user_call.hpp"
#include "sim/systems/user/user_host.hpp"

namespace snowflk::sim {

/// The hooks that differ between a user's Raft and a user's store.
class UserBinding {
 public:
  virtual std::unique_ptr<AnyServer> start_server(UserHost& host) = 0;
  /// Delivers a client's command to the user's server.
  virtual void submit(AnyServer& server, UserHost& host, const UserCall& call) = 0;
  /// Records the server's status in a completed call.
  virtual void read_status(const AnyServer& /*server*/, UserCall& /*call*/) {}
  /// Calls `replay_calls` to replay earlier calls, and discards their visible side effects.
  virtual Finding replay_without_side_effects(const std::function<Finding()>& replay_calls) {
    return replay_calls();
  }

  UserBinding& operator=(const UserBinding&) = delete;

 protected:
  UserBinding() = default;
  UserBinding(const UserBinding&) = default;
  ~UserBinding() = default;
};

/// Not movable, because the user's object may keep a reference to its Host.
class UserInstance {
 public:
  UserInstance(const InMemoryStep& step, u64 entropy, const AnyProtocol& code);
  UserInstance(const UserInstance& other);
  UserInstance& operator=(const UserInstance&) = delete;
  ~UserInstance() { destroy(); }

  /// Executes `call` and stores its result there. The caller prefixes violations with "node N".
  /// REQUIRES: the first call is a start, and none follows a violation or destroy().
  Finding call(UserBinding& binding, const InMemoryStep& step, PartialStep& partial, UserCall& call,
               std::string& printed);
  /// Inspects the user's object. REQUIRES: the last call succeeded.
  Finding inspect_server(const std::function<Finding(const AnyServer&)>& inspector);
  void destroy();
  /// Creates the object again, by repeating its calls.
  Finding rebuild(UserBinding& binding, const InMemoryStep& step);

  [[nodiscard]] const AnyServer* server() const { return server_.get(); }
  [[nodiscard]] UserHost& host() { return host_; }
  [[nodiscard]] const UserHost& host() const { return host_; }

 private:
  template <class Call>
  Finding run_guarded(const char* callback_name, const Call& call);
  Finding execute_call(UserBinding& binding, const InMemoryStep& step, PartialStep* partial,
                       UserCall& call, std::string& printed);
  Finding dispatch(UserBinding& binding, const UserCall& call);
  Finding replay_recorded_calls(UserBinding& binding, const InMemoryStep& step);

  const AnyProtocol* user_code_;
  UserHost host_;
  std::unique_ptr<AnyServer> server_;
  // Replay state, used only if the object is not copyable.
  UserHost::State initial_state_;
  std::shared_ptr<const StableStorage> initial_storage_;
  UserCalls calls_;
};

}  // namespace snowflk::sim
