// Short texts for the commands, replies and values on the page of a history.
#pragma once

#include <string>
#include <string_view>

#include "sim/history/model.hpp"

namespace snowflk::sim::page {

/// A key or a value. It is quoted unless it is a plain word. A long one keeps both of its ends.
std::string word_label(std::string_view word);
/// `SET x 1`
std::string command_label(Words words);
/// A RESP2 reply: `OK`, `nil`, `7`, `[1, nil]`. Empty if it was not recorded.
std::string reply_label(std::string_view reply);
/// What the keys of `command` hold in `model`: `1`, or with their names `a=1, b=nil`.
std::string values_label(const Command& command, const Model& model, bool with_names);
/// "expected 2, got 1" of two different replies to `command`. Of long ones it shows the place where
/// they begin to differ.
std::string mismatch_label(const Command& command, std::string_view expected, std::string_view got);

}  // namespace snowflk::sim::page
