// Generates the reference tables of scenario keys from the parser's schema.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::sim::scenario {

/// The identifier of an object type: "a starting state" gives "starting_state".
std::string definition_name(std::string_view form);

/// What `snowflk help scenario` prints, in Markdown; ends in a newline.
std::string reference_tables();

}  // namespace snowflk::sim::scenario
