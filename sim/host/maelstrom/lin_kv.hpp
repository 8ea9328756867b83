// Maelstrom's lin-kv workload: converts between its messages and a store's requests and results.
// All functions throw NodeProtocolError on invalid input.
#pragma once

#include "sim/host/node/json_line.hpp"
#include "snowflk/store_node.hpp"

namespace snowflk::host::maelstrom {

using program::Json;

inline constexpr int kKeyDoesNotExist = 20;
inline constexpr const char* kOnlyLinKv =
    "snowflk runs only Maelstrom's lin-kv workload: read, write and cas";

/// A key or value that is valid JSON, such as 5 or [1,2], is sent as that. Other text is sent as a
/// string.
Json request_body(const stores::Request& request, u64 message_id);

struct ClientOutcome {
  enum class Kind : u8 { result, not_done, unknown };
  Kind kind = Kind::result;
  stores::Result result{};
};
ClientOutcome outcome_of_reply(stores::Operation operation, const Json& body);

}  // namespace snowflk::host::maelstrom
