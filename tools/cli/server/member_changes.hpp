// Executes a multi-step membership change (real/client/member_plans.hpp) and prints its progress.
#pragma once

#include <string>

#include "real/client/member_plans.hpp"
#include "sim/host/base/exit_codes.hpp"

namespace snowflk::host::cli {

/// Executes `plan`, and prints its steps and its outcome. Fails after `timeout` without progress.
Exit execute_plan(real::AdminClient& client, Duration timeout, const real::Planner& plan);
/// Waits until the replaced member `id` has caught up, and prints `done`.
Exit await_member(real::AdminClient& client, Duration timeout, NodeId id, const std::string& done);

}  // namespace snowflk::host::cli
