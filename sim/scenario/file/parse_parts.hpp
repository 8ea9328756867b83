// Parts of the parser that steps and expectations share. All values have been checked before.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::scenario {

NodeRef node_ref(std::string_view text);
NodeRef node_ref(const Value& value);

/// The value of a member of `object`. If there is none: `otherwise`, or an empty text.
bool flag_of(const Value& object, std::string_view key, bool otherwise);
std::string text_of(const Value& object, std::string_view key);

/// The items of a list; or `value` itself, if it is no list. Null has none.
std::vector<const Value*> items_of(const Value* value);

/// A text, an integer as decimal digits, or nothing for null.
Scalar scalar(const Value& value);

/// The claims of an expectation that stands at `path`.
std::vector<Claim> claims_of(const Value& expectation, const std::string& path);

}  // namespace snowflk::sim::scenario
