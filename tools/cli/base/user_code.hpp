// What the program replicates. Says at which command a user's type has ended the program, or does
// not return.
#pragma once

#include <memory>

#include "core/kv/service.hpp"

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

/// From now on, reports a command that has taken 10 seconds of processor time. A simulated run then
/// ends. No effect in programs without a user's type. A child process needs a call of its own.
void time_user_code();

}  // namespace snowflk::tools
