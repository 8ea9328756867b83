// A server of a user's Raft that runs in the program of `--node`.
#pragma once

#include "snowflk/protocol.hpp"

namespace snowflk::host::program {

std::unique_ptr<AnyServer> start_raft(protocol::Host& host, const protocol::Stored& stored);

}  // namespace snowflk::host::program
