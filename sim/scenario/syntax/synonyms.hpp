// Synonyms of scenario keys, used to suggest the right key when a file has an unknown one.
#pragma once

#include "sim/scenario/syntax/form.hpp"

namespace snowflk::sim::scenario {

/// Returns the key of `form` for which `word` is a synonym, or null.
const Key* find_key_by_synonym(const ObjectSchema& form, std::string_view word);

}  // namespace snowflk::sim::scenario
