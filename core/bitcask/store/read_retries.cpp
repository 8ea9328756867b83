#include "core/bitcask/store/read_retries.hpp"

namespace snowflk::bitcask {

ReadVerdict ReadRetries::on_failed_read(ReadFault fault) {
  const bool is_checksum_failure = fault == ReadFault::checksum;
  if (is_checksum_failure) wrong_ += 1;
  if (made_ < kReadAttemptsMax) {
    made_ += 1;
    return ReadVerdict::again;
  }
  const bool is_corrupt = is_checksum_failure && wrong_ >= kChecksumFailuresMin;
  return is_corrupt ? ReadVerdict::corruption : ReadVerdict::failed;
}

}  // namespace snowflk::bitcask
