// What the node at `join` says about its cluster.
#pragma once

#include <string>
#include <vector>

#include "real/config/config.hpp"

namespace snowflk::real {

struct JoinAnswer {
  std::vector<Member> members;
  u64 directory = 0;  // of the connected node that has the asker's number; 0: there is none

  /// While a joining node is down, another one may get its number.
  [[nodiscard]] Result<void> check_number(NodeId self, u64 own_directory) const {
    if (directory == 0 || directory == own_directory) return {};
    return lasting_failure("another node runs with number " + std::to_string(self.value) +
                           ". A newcomer gets a new number with an empty directory");
  }
};

}  // namespace snowflk::real
