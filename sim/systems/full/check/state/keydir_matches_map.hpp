// Checks that a node's keys and values equal those of a plain map, which the reference model fills
// from the committed log up to the node's applied index.
//
// Values in files are read from the simulated disk at the place that the keydir names, and
// validated as the node would do it. If the world damaged bytes there, a value may be unreadable,
// but a value that passes validation must be the right one. Only then may a key be
// marked as damaged.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/history/model.hpp"
#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

/// `map`: the state at the node's applied index. `at`: the time for the message.
/// `spared`: a key that is not compared; empty: all are.
/// `inherits_marks`: a snapshot may have brought marks of damage from another disk.
Finding keydir_matches_map(const Host& host, const Model::Map& map, Instant at,
                           std::string_view spared = {}, bool inherits_marks = false);

/// Whether bytes of its disk were ever changed, or read wrong.
bool was_corrupted(const Host& host);

/// Whether the node has the key, but neither its memory nor its disk has the value.
bool has_lost_value(const Host& host, std::string_view key);

/// The same for the deadlines of the keys.
Finding deadlines_match_model(const Host& host, const Model& model);

}  // namespace snowflk::sim
