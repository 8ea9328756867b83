// What commands share that ask a running node.
#pragma once

#include <optional>
#include <string>

#include "real/client/resp_client.hpp"
#include "tools/cli/run/load_scenario.hpp"

namespace snowflk::tools {

/// The address that --at gives. Else prints why it is none.
OrExit<real::Address> address_at(const std::string& at);
/// Prints `failure`, and returns its exit code.
Exit refuse_for(const real::Failure& failure);

/// Connects to the node whose address for clients is `at`, as --at gives it. Else prints why not.
OrExit<real::RespClient> connect_to(const std::string& at);

/// The value of the line "name:value" in what INFO says.
std::optional<std::string> field_of(const std::string& info, const std::string& name);

}  // namespace snowflk::tools
