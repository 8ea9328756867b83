// The scenario format as a JSON Schema (draft 2020-12), made from the tables of forms.cpp.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::sim::scenario {

/// Returns the contents of docs/scenario.schema.json, with a trailing newline.
std::string schema();

/// The identifier of an object type: "a starting state" gives "starting_state".
std::string definition_name(std::string_view form);

/// What `snowflk help scenario` prints, in Markdown; ends in a newline.
std::string reference_tables();

}  // namespace snowflk::sim::scenario
