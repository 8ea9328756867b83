// The operations of Maelstrom's workloads in a History, in Jepsen's terms.
//
// An operation's words are its function, such as `add`, and its argument as JSON, if it has one.
// A read that checks the final state ends with a word such as `final:n2`. A result is JSON too.
#pragma once

#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "sim/base/history.hpp"

namespace snowflk::sim::maelstrom {

using Json = nlohmann::json;

struct Request {
  std::string function;
  Json argument{};
};

inline constexpr std::string_view kFinalRound = "final:";
/// These reads count as final unless a final round follows. If they pass, a run can end early.
inline constexpr std::string_view kEarlyRound = "early:";

/// `mark` is empty, or a round and the name of the reader.
std::vector<std::string> words_of(const Request& request, std::string_view mark = {});
/// The argument is discarded (Json::is_discarded()) if the words are malformed.
Request request_of(std::span<const std::string_view> words);
std::string reply_of(const Json& result);

/// A view of one operation. It parses on demand, so that a long history needs little memory.
class Call {
 public:
  Call(const History& history, OperationId id) : history_(&history), id_(id) {}

  [[nodiscard]] OperationId id() const { return id_; }
  const Operation* operator->() const { return &history_->operation(id_); }
  [[nodiscard]] std::string_view function() const { return history_->word(**this, 0); }
  [[nodiscard]] bool is_ok() const { return (*this)->outcome == Outcome::ok; }
  [[nodiscard]] bool has_failed() const { return (*this)->outcome == Outcome::failed; }
  /// Whether it returned before `other` began.
  [[nodiscard]] bool precedes(const Call& other) const {
    return (*this)->returned_event < other->invoked_event;
  }
  [[nodiscard]] Json argument() const;
  /// REQUIRES: is_ok().
  [[nodiscard]] Json result() const;
  /// Empty, kEarlyRound or kFinalRound.
  [[nodiscard]] std::string_view round() const;
  /// Who has answered, as far as the history says: "n2" or "client 4".
  [[nodiscard]] std::string reader() const;
  /// Such as "client 2: add 3 (1.5 s to 1.6 s)".
  [[nodiscard]] std::string text() const;

 private:
  const Operation& operator*() const { return history_->operation(id_); }

  const History* history_;
  OperationId id_;
};

/// All operations with this function, or with any, in the order of their invocations.
std::vector<Call> calls_of(const History& history, std::string_view function = {});
/// The successful ones that belong to the last round of final reads.
std::vector<Call> final_calls_of(const History& history, std::string_view function);

/// JSON for a message, shortened if it is long.
std::string shown(const Json& value);

}  // namespace snowflk::sim::maelstrom
