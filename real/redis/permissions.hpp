// Which user may call which command.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "core/kv/command_table.hpp"
#include "real/access/users.hpp"

namespace snowflk::real {

inline constexpr std::string_view kNoAuthText = "NOAUTH Authentication required.";
inline constexpr std::string_view kTlsRequiredText = "DENIED this port takes only TLS connections";

/// Returns Redis 7's error message if `user` may not run this command. `user` is null before login.
std::optional<std::string> permission_error(const User* user, const kv::CommandSpec& spec,
                                            std::span<const Bytes> args);

}  // namespace snowflk::real
