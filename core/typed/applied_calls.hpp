// The commands of a user's type that a node has carried out, for a driver that tells the user.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/kv/service.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::typed {

struct AppliedCall {
  Context context;
  std::size_t command = 0;  // its place in the type
  std::string fields;
  std::vector<std::byte> reply;
};

/// As make_service(). Its machines append to `applied`, which the driver empties after each step. A
/// call that a session repeats is not carried out, so it is not appended again.
std::unique_ptr<kv::Service> make_noting_service(const AnyType& type,
                                                 std::vector<AppliedCall>& applied);

}  // namespace snowflk::typed
