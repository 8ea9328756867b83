// Compares the security settings (authentication and TLS) in nodes' status reports. Any member
// accepts any command, so a cluster is only as secure as its weakest member.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "real/access/users.hpp"
#include "real/config/config.hpp"
#include "real/peers/status_report.hpp"

namespace snowflk::real {

/// This node's security settings as report fields. Client settings are omitted if there is no
/// client port.
StatusReport security_settings_of(const Config& config, const Users& users);

/// Describes a setting in which `node` is weaker than all `members`, or returns an empty string.
/// Unreported settings are not compared.
std::string describe_weaker_security(const StatusReport& node,
                                     std::span<const StatusReport> members);
inline constexpr std::string_view kAllowWeakerAdvice =
    "start it once with allow_weaker on (SNOWFLK_ALLOW_WEAKER=on)";
/// Fails if this node is weaker than the settings `other`, unless `allow_weaker` is on. `source`
/// completes "less protected than".
Result<void> check_not_weaker(const Config& config, const Users& users, const StatusReport& other,
                              std::string_view source);
/// Describes a setting in which `node` differs from most `members`, or returns an empty string.
std::string describe_security_mismatch(const StatusReport& node,
                                       std::span<const StatusReport> members);

}  // namespace snowflk::real
