// The keys of a scenario as tables for readers, made from those of the parser.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::sim::scenario {

/// The name of a form in the tables and in the schema: "a starting state" gives "starting_state".
std::string definition_name(std::string_view form);

/// What `snowflk help scenario` prints, in Markdown; ends in a newline.
std::string reference_tables();

}  // namespace snowflk::sim::scenario
