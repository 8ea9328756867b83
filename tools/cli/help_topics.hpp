// The topics of `snowflk help` other than commands: scenario keys and checked properties.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::host::cli {

/// The Markdown tables of the topic "scenario" or "checks". Empty for any other word.
std::string topic_tables(std::string_view topic);

/// Extracts the table titled `name` from `tables`, or else all rows called `name`. Empty if nothing
/// matches.
std::string select_table_or_rows(const std::string& tables, std::string_view name);

/// Suggests the table or row name closest to `word`, or else lists the tables.
std::string suggest_table_or_row(const std::string& tables, std::string_view word);

/// Suggests the topic or property closest to `word`, or else lists the topics.
std::string suggest_topic(std::string_view word);

/// The kind and the rule of a property, in one line. Empty if there is no such property.
std::string property_help(std::string_view name);

}  // namespace snowflk::host::cli
