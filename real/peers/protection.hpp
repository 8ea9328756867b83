// How well a node guards its ports, as lines of its report. Any member takes any command, so a
// cluster is only as safe as its weakest member.
#pragma once

#include <span>
#include <string>

#include "real/access/users.hpp"
#include "real/config/config.hpp"
#include "real/peers/report.hpp"

namespace snowflk::real {

/// A node without a port for clients says nothing of that port.
Report protection_of(const Config& config, const Users& users);

/// In what `node` guards less than each of `members`; empty: in nothing. What a node does not
/// report is not compared.
std::string weakness_of(const Report& node, std::span<const Report> members);
/// In what `node` differs from the most of `members`; empty: in nothing.
std::string oddity_of(const Report& node, std::span<const Report> members);

}  // namespace snowflk::real
