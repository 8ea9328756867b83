// Each member answers one write and one read at once, and the write takes few disk operations.
#pragma once

#include "sim/systems/full/probes/rest_trial.hpp"

namespace snowflk::sim {

void answers_cheaply(RestTrial& trial);

}  // namespace snowflk::sim
