// Converts between the messages of Maelstrom's clients, and a store's requests and results. The
// requests of all workloads but lin-kv are opaque. All functions throw NodeProtocolError on invalid
// input.
#pragma once

#include "sim/host/node/json_line.hpp"
#include "snowflk/store_node.hpp"

namespace snowflk::host::maelstrom {

using program::Json;

inline constexpr int kKeyDoesNotExist = 20;

/// The node seems to implement another workload.
struct UnsupportedRequest {
  std::string text;
};

/// A key or value that is valid JSON, such as 5 or [1,2], is sent as that. Other text is sent as a
/// string.
Json request_body(const stores::Request& request, u64 message_id);

struct ClientOutcome {
  enum class Kind : u8 { result, not_done, unknown };
  Kind kind = Kind::result;
  stores::Result result{};
};
/// Also throws UnsupportedRequest.
ClientOutcome outcome_of_reply(const stores::Request& request, const Json& body);
/// The type of its message.
std::string request_type(const stores::Request& request);

}  // namespace snowflk::host::maelstrom
