// Decodes and executes the commands of a user-defined type. typed_service.hpp has their format.
#pragma once

#include <memory>
#include <vector>

#include "core/machine/machine.hpp"
#include "core/typed/applied_calls.hpp"
#include "core/typed/typed_service.hpp"

namespace snowflk::typed {

inline constexpr u8 kTypedCommandFormat = 2;
inline constexpr std::size_t kTypeVersionOffset = 8;

/// `running` and `applied` may be null, and must otherwise outlive the machine.
std::unique_ptr<machine::Machine> make_machine(const SupportedVersions& versions,
                                               RunningCommand* running,
                                               std::vector<AppliedCall>* applied);

}  // namespace snowflk::typed
