#include "real/redis/member_addresses.hpp"

#include "core/machine/node_command.hpp"
#include "real/config/config.hpp"

namespace snowflk::real {

std::optional<std::string> validate_member_addresses(Bytes command) {
  using machine::MemberVerb;
  const auto decoded = machine::decode_node_command(command);
  const auto changes = decoded ? machine::decode_changes(decoded->body) : std::nullopt;
  if (!changes) return std::nullopt;
  for (const machine::MemberChange& change : *changes) {
    if (change.verb != MemberVerb::add && change.verb != MemberVerb::address) continue;
    const auto member = parse_addresses(change.member, as_text(change.address));
    if (!member || (member->clients.is_set() && !is_valid_host(member->clients.host))) {
      return "ERR invalid address: expected host:port or host:port@host:port";
    }
    if (!member->address.is_dialable()) {
      return "ERR the other members cannot connect to " + text_of(member->address);
    }
  }
  return std::nullopt;
}

}  // namespace snowflk::real
