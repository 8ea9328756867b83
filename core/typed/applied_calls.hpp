// Records the applied commands of a user-defined type, for the `on_applied` callback of a Node.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/kv/service.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::typed {

struct AppliedCall {
  Context context;
  std::size_t command = 0;  // index in the type's command list
  std::string fields;
  std::vector<std::byte> reply;
};

/// Like make_service(), but its machines append each applied command to `applied`, which the driver
/// drains after each step. Retries that a session deduplicates are not appended.
std::unique_ptr<kv::Service> make_recording_service(const AnyType& type,
                                                    std::vector<AppliedCall>& applied);

}  // namespace snowflk::typed
