#include "core/bitcask/store/read_retries.hpp"

namespace snowflk::bitcask {

ReadVerdict ReadRetries::missed(ReadFault fault) {
  const bool is_wrong = fault == ReadFault::checksum;
  if (is_wrong) wrong_ += 1;
  if (made_ < kReadAttemptsMax) {
    made_ += 1;
    return ReadVerdict::again;
  }
  const bool is_corrupt = is_wrong && wrong_ >= kChecksumFailuresMin;
  return is_corrupt ? ReadVerdict::rot : ReadVerdict::failed;
}

}  // namespace snowflk::bitcask
