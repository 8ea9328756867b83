// Validates the addresses in RAFT.CHANGE, which the core treats as opaque strings.
#pragma once

#include <optional>
#include <string>

#include "core/base/types.hpp"

namespace snowflk::real {

/// The error, if the encoded `command` gives a member an address that no node can connect to.
std::optional<std::string> validate_member_addresses(Bytes command);

}  // namespace snowflk::real
