// A queue of requests that cannot start yet, for example because no leader is reachable or the log
// is full. None has been executed, so a timeout is a definite failure, not an unknown outcome.
#pragma once

#include <vector>

#include "core/base/ring.hpp"
#include "core/base/state.hpp"
#include "core/node/outbox/origin.hpp"

namespace snowflk::node {

struct ParkedRequest {
  Origin origin;
  std::vector<std::byte> command;
  Instant request_arrived_at;
  Instant deadline;
  u64 rank = 0;  // sort key: lower ranks are retried first
  void release() { release_if_large(command); }
  SNOWFLK_STATE(origin, command, request_arrived_at, deadline, rank);
};

class ParkedRequests {
 public:
  [[nodiscard]] bool empty() const { return parked_.empty(); }
  [[nodiscard]] std::size_t size() const { return parked_.size(); }

  /// The arrival time of the first queued request, or `now` if the queue is empty.
  [[nodiscard]] Instant first_arrival_time(Instant now) const {
    return empty() ? now : parked_.front().request_arrived_at;
  }

  /// Queues a copy of `command` behind all requests with the same or a lower rank.
  void add(const Origin& origin, Bytes command, Instant now, Instant deadline, u64 rank = 0) {
    ParkedRequest& parked = parked_.extend();
    parked.origin = origin;
    parked.command.assign(command.begin(), command.end());
    parked.request_arrived_at = now;
    parked.deadline = deadline;
    parked.rank = rank;
    for (std::size_t at = parked_.size() - 1; at > 0 && parked_[at - 1].rank > rank; --at) {
      std::swap(parked_[at - 1], parked_[at]);
    }
  }

  /// Requeues a rejected command, ahead of later commands from the same client.
  void requeue(const Origin& origin, Bytes command, Instant now, Instant deadline, u64 rank) {
    add(origin, command, now, deadline, rank);
    for (std::size_t at = 0; at < parked_.size() && parked_[at].rank <= rank; ++at) {
      const Origin& other = parked_[at].origin;
      if (!other.is_client(origin.client) || other.request <= origin.request) continue;
      // A later command from this client is ahead in the queue. Move in front of it and take its
      // rank.
      std::size_t position = at;
      while (!parked_[position].origin.is_client(origin.client) ||
             parked_[position].origin.request != origin.request) {
        position += 1;
      }
      parked_[position].rank = parked_[at].rank;
      for (; position > at; --position) std::swap(parked_[position - 1], parked_[position]);
      return;
    }
  }

  /// Dequeues requests in order for as long as admit(parked) returns true.
  template <class Admit>
  void retry(Admit admit) {
    while (!parked_.empty() && admit(parked_.front())) parked_.pop_front();
  }

  /// Removes timed-out requests, calling refuse(parked) for each.
  template <class Refuse>
  void expire(Instant now, Refuse refuse) {
    parked_.remove_if([&](const ParkedRequest& parked) {
      if (parked.deadline > now) return false;
      refuse(parked);
      return true;
    });
  }

  void forget(ClientId client) {
    parked_.remove_if([&](const ParkedRequest& parked) { return parked.origin.is_client(client); });
  }

  [[nodiscard]] Instant deadline() const {
    Instant earliest = kNever;
    for (std::size_t at = 0; at < parked_.size(); ++at) {
      earliest = parked_[at].deadline < earliest ? parked_[at].deadline : earliest;
    }
    return earliest;
  }

 private:
  Ring<ParkedRequest> parked_;
  SNOWFLK_STATE(parked_);
};

}  // namespace snowflk::node
