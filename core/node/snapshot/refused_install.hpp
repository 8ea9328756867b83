// Remembers a snapshot transfer that failed permanently, so that it is reported instead of retried.
#pragma once

#include <string>

#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::node {

struct RefusedInstall {
  NodeId peer{};         // NodeId{} if no transfer has failed
  LogIndex index{};      // the snapshot's last index
  std::string reason{};  // human-readable
  SNOWFLK_STATE(peer, index, reason);
};

}  // namespace snowflk::node
