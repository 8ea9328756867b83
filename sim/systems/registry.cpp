// Selects the system under test: the user's Raft or store if one was supplied, otherwise the
// built-in system for the mode (sim/base/modes.hpp).
#include "sim/systems/user_raft/user_raft_system.hpp"
#include "sim/systems/user_store/store_system.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim {

const System& system_of(const AnyProtocol* user_code, Mode mode) {
  if (user_code == nullptr) return row_of(mode).system();
  if (user_code->system != nullptr) return *user_code->system;
  return user_code->store != nullptr ? user_store_system() : user_raft_system();
}

std::optional<std::string> invalid(const AnyProtocol& user_code) {
  return system_of(&user_code).nodes->user_code_error(user_code);
}

}  // namespace snowflk::sim
