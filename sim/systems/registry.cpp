// Selects the system under test: the user's Raft or store if one was supplied, otherwise the
// built-in system for the mode (sim/base/modes.hpp).
#include "sim/systems/user_raft/user_raft_system.hpp"
#include "sim/systems/user_store/store_system.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim {
namespace {

const UserSystem& user_system_of(const AnyProtocol& code) {
  if (code.system != nullptr) return *code.system;
  return code.store != nullptr ? user_store_system() : user_raft_system();
}

}  // namespace

const System& system_of(const AnyProtocol* user_code, Mode mode) {
  return user_code != nullptr ? user_system_of(*user_code) : row_of(mode).system();
}

std::optional<std::string> invalid(const AnyProtocol& user_code) {
  return user_system_of(user_code).user_code_error(user_code);
}

}  // namespace snowflk::sim
