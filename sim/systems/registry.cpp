// Chooses the system under test. This is the only file that knows all of them.
#include "sim/swarm/swarm.hpp"
#include "sim/systems/raft_only/raft_only_system.hpp"
#include "sim/systems/user_raft/user_raft_system.hpp"
#include "sim/systems/user_store/store_system.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim {
namespace {

const UserSystem& user_system_of(const AnyProtocol& code) {
  return code.store != nullptr ? user_store_system() : user_raft_system();
}

}  // namespace

const System& system_of(const AnyProtocol* user_code, bool raft_only) {
  if (user_code != nullptr) return user_system_of(*user_code);
  return raft_only ? raft_only_system() : full_system();
}

const System& system_of(const AnyProtocol* user_code, Mode mode) {
  return system_of(user_code, mode == Mode::protocol);
}

std::optional<std::string> invalid(const AnyProtocol& user_code) {
  return user_system_of(user_code).invalid_code(user_code);
}

}  // namespace snowflk::sim
