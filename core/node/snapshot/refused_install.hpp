// An install that this node refuses, and would refuse again. It is not repeated, and the node says
// why.
#pragma once

#include <string>

#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::node {

/// A copyable value.
struct RefusedInstall {
  NodeId peer{};         // nobody: no install is refused
  LogIndex index{};      // of the snapshot
  std::string reason{};  // a sentence
  SNOWFLK_STATE(peer, index, reason);
};

}  // namespace snowflk::node
