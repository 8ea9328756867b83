// The clients of one Maelstrom node. As in Maelstrom, a client sends one request at a time and
// numbers its messages from 1. It lives until a request gets no definite answer.
#pragma once

#include <deque>
#include <map>
#include <vector>

#include "snowflk/store_node.hpp"

namespace snowflk::host::maelstrom {

class ClientNames {
 public:
  /// A client is named after its first request, whose id is unique and ends with that of the node.
  struct Sender {
    std::uint64_t client = 0;
    std::uint64_t message_id = 0;
  };

  /// So many clients take turns, even if the node answers at once.
  explicit ClientNames(std::size_t clients_min) : clients_min_(clients_min) {}

  Sender assign(std::uint64_t request) {
    std::uint64_t client = request;
    if (idle_.size() >= clients_min_) {
      client = idle_.front();
      idle_.pop_front();
    }
    requests_[client].push_back(request);
    return {.client = client, .message_id = requests_[client].size()};
  }
  /// REQUIRES: the client's latest request has just got its first answer.
  void release(std::uint64_t client) { idle_.push_back(client); }
  /// The ids of a client's requests, in order. Null for a client from before a restart.
  [[nodiscard]] const std::vector<std::uint64_t>* requests_of(std::uint64_t client) const {
    const auto found = requests_.find(client);
    return found == requests_.end() ? nullptr : &found->second;
  }

 private:
  std::size_t clients_min_;
  std::map<std::uint64_t, std::vector<std::uint64_t>> requests_;
  std::deque<std::uint64_t> idle_;
};

}  // namespace snowflk::host::maelstrom
