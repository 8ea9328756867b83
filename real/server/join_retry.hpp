// Retries the query to the member at the `join` address, with exponential backoff.
//
// Each attempt runs in a detached thread, so that neither the loop nor a shutdown waits for it.
#pragma once

#include <future>
#include <optional>
#include <string>

#include "real/config/join_response.hpp"

namespace snowflk::real {

class JoinRetry {
 public:
  /// If `query` is null, poll() does nothing.
  explicit JoinRetry(JoinQuery query) : query_(std::move(query)) {}

  /// Returns the response if one has arrived. Otherwise starts a new attempt, if `is_query_needed`
  /// and the backoff has elapsed.
  std::optional<JoinResponse> poll(bool is_query_needed, Instant now);

 private:
  void log_failure(const Failure& failure);

  JoinQuery query_;
  std::future<Result<JoinResponse>> attempt_;
  Duration backoff_{0};
  Instant retry_at_{0};
  std::string failure_;  // the last error logged
};

}  // namespace snowflk::real
