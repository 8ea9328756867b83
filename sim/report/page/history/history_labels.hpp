// Short labels for commands, replies and values in the HTML report of a history.
#pragma once

#include <string>
#include <string_view>

#include "sim/checkers/history/model.hpp"

namespace snowflk::sim::page {

/// Formats a key or a value, quoted unless it is a plain word. Long ones are elided in the middle.
std::string word_label(std::string_view word);
/// Formats a command, such as `SET x 1`.
std::string command_label(Words words);
/// A RESP2 reply: `OK`, `nil`, `7`, `[1, nil]`. Empty if it was not recorded.
std::string reply_label(std::string_view reply);
/// Formats the values in `model` of the keys that `command` uses: `1`, or `a=1, b=nil` with names.
std::string values_label(const Command& command, const Model& model, bool with_names);
/// Formats two different replies to `command` as "expected 2, got 1". For long replies it shows
/// where they first differ.
std::string mismatch_label(const Command& command, std::string_view expected,
                           std::string_view actual);

}  // namespace snowflk::sim::page
