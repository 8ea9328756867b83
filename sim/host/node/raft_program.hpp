// Adapts a Raft implementation in an external program (`--node`) to AnyServer.
#pragma once

#include "snowflk/protocol.hpp"

namespace snowflk::host::program {

std::unique_ptr<AnyServer> start_raft(protocol::Host& host, const protocol::Stored& stored);

}  // namespace snowflk::host::program
