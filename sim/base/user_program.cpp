#include "sim/base/user_program.hpp"

#include "snowflk/protocol.hpp"
#include "snowflk/store_node.hpp"

namespace snowflk::sim {

Isolation isolation_of(const AnyProtocol* code) {
  if (code == nullptr) return Isolation::none;
  if (code->isolate != nullptr) return Isolation::processes;
  return code->command.empty() ? Isolation::input_replay : Isolation::none;
}

bool copies_cheaply(const AnyProtocol* code) { return code == nullptr || code->copyable; }

std::span<const std::string> custom_message_names(const AnyProtocol* code) {
  return code == nullptr ? std::span<const std::string>{} : code->messages;
}

const std::vector<std::string>* declared_states(const AnyProtocol* code) {
  return code == nullptr || code->store == nullptr ? nullptr : &code->store->states;
}

}  // namespace snowflk::sim
