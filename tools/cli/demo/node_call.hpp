// Helpers for the demo's clients: sending a request to a node and classifying the reply.
#pragma once

#include <span>
#include <string_view>

#include "real/client/resp_client.hpp"
#include "tools/cli/demo/cluster_recorder.hpp"

namespace snowflk::host::cli {

using NodeReplyResult = real::Result<wire::RespValue>;

/// The shell command that connects to `node`, such as "redis-cli -p 7001".
std::string redis_cli_for(const real::LocalNode& node);
real::Result<real::RespClient> connect_to_node(const NodeView& node);

sim::Outcome outcome_of(const NodeReplyResult& answer);

/// Sends a request, and records it for row `client` of the web page's client timeline.
NodeReplyResult recorded_call(ClusterRecorder& recorder, u32 client, NodeId node,
                              real::RespClient& connection, std::span<const std::string_view> words,
                              Duration timeout);

}  // namespace snowflk::host::cli
