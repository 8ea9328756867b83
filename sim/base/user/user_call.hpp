// One call of a user's node, with all that the simulator saw of its result.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/base/violation.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim {

struct UserCall {
  enum class Kind : u8 { start, message, timeout, proposal, written, request };
  Kind kind = Kind::start;
  u64 number = 0;           // the sender of a message, or the number of a write or a request
  std::string_view name{};  // of a message; it borrows from AnyProtocol::messages
  std::string bytes{};      // of a message or a command
  NodeId node{};
  Instant now{};
  std::string answer{};  // what it has sent and written
  Instant deadline = kNever;
  std::optional<protocol::Status> status{};  // of a Raft

  [[nodiscard]] bool has_answer_of(const UserCall& other) const;
};

inline constexpr const char* kUsualCauses =
    "The usual causes are a real clock, an unseeded generator such as rand(), the order of a map, "
    "and a global variable";

/// The same input has got two answers. The sentence follows "node 2".
Violation two_answers(const UserCall& first, const UserCall& second);

/// The calls since a start. A copy shares them with its original until the two part.
class UserCalls {
 public:
  void add(const UserCall& call);
  [[nodiscard]] std::span<const UserCall> all() const { return std::span{*calls_}.first(size_); }

 private:
  std::shared_ptr<std::vector<UserCall>> calls_ = std::make_shared<std::vector<UserCall>>();
  std::size_t size_ = 0;
};

}  // namespace snowflk::sim
