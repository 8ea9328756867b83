// The scenario format as a JSON Schema (draft 2020-12), made from the tables of forms.cpp.
#pragma once

#include <string>

namespace snowflk::sim::scenario {

/// Returns the contents of docs/scenario.schema.json, with a trailing newline.
std::string schema();

}  // namespace snowflk::sim::scenario
