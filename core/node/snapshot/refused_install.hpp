// An install that this node refuses, and would refuse again. It is not repeated, and the node says
// why.
#pragma once

#include <string>

#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::node {

/// A copyable value.
struct RefusedInstall {
  NodeId from{};         // the sender, which may be this node; nobody: no install is refused
  NodeId to{};           // the receiver
  LogIndex index{};      // of the snapshot
  std::string reason{};  // a sentence
  SNOWFLK_STATE(from, to, index, reason);

  [[nodiscard]] bool is_of(NodeId sender, LogIndex snapshot) const {
    return from == sender && index == snapshot;
  }
};

}  // namespace snowflk::node
