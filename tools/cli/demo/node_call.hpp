// How the clients of the demo call a node, and what an answer means.
#pragma once

#include <span>
#include <string_view>

#include "real/client/resp_client.hpp"
#include "tools/cli/demo/recording.hpp"

namespace snowflk::host::cli {

using NodeAnswer = real::Result<wire::RespValue>;

/// "redis-cli -p 7001"
std::string redis_cli_for(const real::LocalNode& node);
real::Result<real::RespClient> connect_to_node(const NodeView& node);

sim::Outcome outcome_of(const NodeAnswer& answer);

/// A call to `node` that the page shows in the row `client` of its lane of clients.
NodeAnswer recorded_call(Recording& recording, u32 client, NodeId node,
                         real::RespClient& connection, std::span<const std::string_view> words,
                         Duration timeout);

}  // namespace snowflk::host::cli
