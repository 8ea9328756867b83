// What the program replicates. Says at which command a user's type has ended the program, or does
// not return.
#pragma once

#include <chrono>
#include <memory>

#include "core/kv/service.hpp"

namespace snowflk {
struct AnyProtocol;
}

namespace snowflk::tools {

/// The key-value store, unless a ServedType lives.
const kv::Service& served();

/// While it lives, the program replicates a user's type. It handles signals such as SIGABRT.
class ServedType {
 public:
  explicit ServedType(const AnyType& type);
  ServedType(const ServedType&) = delete;
  ServedType& operator=(const ServedType&) = delete;
  ~ServedType();

 private:
  std::unique_ptr<kv::Service> service_;
  const kv::Service* before_;
};

/// The user's Raft that the program simulates. Null, unless a TestedRaft lives.
const AnyProtocol* tested_raft();

/// The options that another command needs to test the same Raft: --node and its value.
const std::vector<std::string>& node_words();

/// The name of that Raft, or else of what the program replicates.
std::string_view user_name();

/// The user's code that is running: "the command: add 5", "check(), after entry 5". Empty: unknown.
std::string running_callback();

/// It handles signals as a ServedType does.
class TestedRaft {
 public:
  /// `words`: the options that have chosen it.
  explicit TestedRaft(const AnyProtocol& raft, std::vector<std::string> words = {});
  TestedRaft(const TestedRaft&) = delete;
  TestedRaft& operator=(const TestedRaft&) = delete;
  ~TestedRaft();
};

/// From now on, reports a command that has taken 10 seconds of processor time. A simulated run then
/// ends. No effect in programs without a user's code. A child process needs a call of its own.
void time_user_code();

/// For a process that runs worlds for a library call, and for its children. They all time the
/// user's code, and end with kEndlessStatus if one call takes `time_max`. Their reports are bare
/// sentences on standard error, because there is no command line to repeat.
void watch_user_code_for_library(std::chrono::milliseconds time_max);
inline constexpr int kEndlessStatus = 124;

}  // namespace snowflk::tools
