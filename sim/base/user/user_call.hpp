// Records one call into a user's node and its observable result, for determinism checks.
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
  std::string_view name{};  // message type; points into AnyProtocol::messages
  std::string bytes{};      // message or command payload
  NodeId node{};
  Instant now{};
  std::string answer{};  // the node's sends and writes during the call
  Instant deadline = kNever;
  std::optional<protocol::Status> status{};  // set only for a Raft
  u32 effects_in_step = 0;                   // PartialStep::calls() at the end of this call

  [[nodiscard]] bool has_same_output(const UserCall& other) const;
};

inline constexpr const char* kNondeterminismCauses =
    "The usual causes are a real clock, an unseeded generator such as rand(), the iteration order "
    "of a map, and a global variable";

/// Reports that one input produced two different outputs. The caller prefixes "node 2".
Violation nondeterministic_output(const UserCall& first, const UserCall& second);

/// The calls since the node last started. Copies share storage until they diverge.
class UserCalls {
 public:
  void add(const UserCall& call);
  [[nodiscard]] std::span<const UserCall> all() const { return std::span{*calls_}.first(size_); }

 private:
  std::shared_ptr<std::vector<UserCall>> calls_ = std::make_shared<std::vector<UserCall>>();
  std::size_t size_ = 0;
};

}  // namespace snowflk::sim
