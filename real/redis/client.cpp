#include "real/redis/client.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::real {

node::RequestId Client::enter_line(bool muted, Weight weight, u64* reply_size, Instant now) {
  line_.push_back({.muted = muted,
                   .kind = waiting_kind,
                   .weight = weight,
                   .reply_size = reply_size,
                   .begun = now});
  weight_.request_bytes += weight.request_bytes;
  weight_.reply_bytes += weight.reply_bytes;
  weight_.predicted_bytes += weight.predicted_bytes;
  return node::RequestId{first_request_ + unanswered() - 1};
}

bool Client::awaits(node::RequestId request) const {
  if (request.value < first_request_ || request.value >= first_request_ + unanswered()) {
    return false;
  }
  return !line_[front_ + (request.value - first_request_)].answered;
}

void Client::answer(node::RequestId request, Bytes resp) {
  SNOWFLK_ASSERT(awaits(request));
  Place& place = line_[front_ + (request.value - first_request_)];
  place.answered = true;
  weight_.request_bytes -= place.weight.request_bytes;
  weight_.reply_bytes -= place.weight.reply_bytes;
  weight_.predicted_bytes -= place.weight.predicted_bytes;
  u64& expected = expected_[static_cast<std::size_t>(place.kind)];
  expected = std::max<u64>({resp.size(), expected / 2, kExpectedBytesMin});
  if (place.reply_size != nullptr) *place.reply_size = resp.size();
  if (request.value == first_request_) {
    if (!place.muted) stream.output.append(resp);
    place.muted = true;  // Already written, so `move_on` must skip it.
    move_on();
  } else if (!place.muted) {
    place.resp.assign(resp.begin(), resp.end());
    bytes_in_line_ += resp.size();
  }
}

void Client::answer_in_turn(Bytes resp, bool muted) {
  if (unanswered() == 0) {
    if (!muted) stream.output.append(resp);
    return;
  }
  if (muted) resp = {};
  line_.push_back({.answered = true, .muted = muted, .resp = {resp.begin(), resp.end()}});
  bytes_in_line_ += resp.size();
}

/// Sends the replies at the front of the queue, up to the first request that has none yet.
void Client::move_on() {
  while (front_ < line_.size() && line_[front_].answered) {
    Place& place = line_[front_];
    if (!place.muted) stream.output.append(place.resp);
    bytes_in_line_ -= place.resp.size();
    place.resp = std::vector<std::byte>{};  // Free the memory now; the entry is erased later.
    front_ += 1;
    first_request_ += 1;
  }
  if (front_ == line_.size()) {
    line_.clear();
    front_ = 0;
  } else if (front_ > line_.size() / 2) {
    line_.erase(line_.begin(), line_.begin() + static_cast<std::ptrdiff_t>(front_));
    front_ = 0;
  }
}

}  // namespace snowflk::real
