// Adapts a Maelstrom program to AnyStore: routes the messages of its node protocol.
#pragma once

#include "snowflk/store_node.hpp"

namespace snowflk::host::maelstrom {

std::unique_ptr<AnyStoreNode> start_program_node(stores::Host& host, const stores::Start& start);
/// For AnyProtocol::describe.
std::string describe_message(std::string_view name, std::string_view bytes);

}  // namespace snowflk::host::maelstrom
