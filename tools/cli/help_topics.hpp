// What `snowflk help` explains besides commands.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::host::cli {

/// The Markdown tables of the topic "scenario" or "checks". Empty for any other word.
std::string topic_tables(std::string_view topic);

/// The table `name` of these tables, or else their rows of that name. Empty if there is neither.
std::string part_of_tables(const std::string& tables, std::string_view name);

/// A sentence that names the table or row nearest to `word`, or else all these tables.
std::string advice_on_parts(const std::string& tables, std::string_view word);

/// A sentence that names the topic or property nearest to `word`, or else all topics.
std::string advice_on_topics(std::string_view word);

/// The kind and the rule of a property, in one line. Empty if there is no such property.
std::string property_help(std::string_view name);

}  // namespace snowflk::host::cli
