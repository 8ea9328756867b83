#include "core/node/read_tries.hpp"

namespace snowflk::node {

ReadVerdict ReadTries::missed(bitcask::ReadFault fault) {
  const bool is_wrong = fault == bitcask::ReadFault::checksum;
  if (is_wrong) wrong_ += 1;
  if (made_ < limits::kReadAttemptsMax) {
    made_ += 1;
    return ReadVerdict::again;
  }
  const bool is_rot = is_wrong && wrong_ >= limits::kWrongReadingsMin;
  return is_rot ? ReadVerdict::rot : ReadVerdict::failed;
}

}  // namespace snowflk::node
