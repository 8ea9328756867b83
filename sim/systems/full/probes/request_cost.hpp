// Each member answers one write and one read at once, and the write takes few disk operations.
#pragma once

#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {

void answers_cheaply(QuiescentProbe& probe);

}  // namespace snowflk::sim
