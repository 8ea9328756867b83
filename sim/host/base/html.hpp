// HTML escaping for generated reports.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::host {

/// Escapes `text` for an element or a quoted attribute: "a &lt; b".
std::string escape_html(std::string_view text);

}  // namespace snowflk::host
