// Checks that a node's keys and values equal those of a plain map, which the reference model fills
// from the committed log up to the node's applied index.
//
// On-disk values are read from the location in the keydir and validated as the node would. If the
// simulator has corrupted the disk, values may be unreadable or marked as damaged, and those are
// not compared. A value that passes validation must always be correct.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/checkers/history/model.hpp"
#include "sim/engine/nodes/host.hpp"

namespace snowflk::sim {

/// `map` is the expected state at the node's applied index, and `at` is used in the message. The
/// key `ignored_key`, if not empty, is skipped. See DamageRecord for `may_have_lost_values`.
Finding keydir_matches_map(const Host& host, const Model::Map& map, Instant at,
                           std::string_view ignored_key = {}, bool may_have_lost_values = false);

/// Whether the node has the key, but neither its memory nor its disk has the value.
bool has_lost_value(const Host& host, std::string_view key);

/// Checks that each key's expiry time matches the model.
Finding expiries_match_model(const Host& host, const Model& model);

}  // namespace snowflk::sim
