// Value types (shapes) shared by the schema tables for scenario files.
#pragma once

#include <array>
#include <string_view>

#include "sim/scenario/syntax/form.hpp"
#include "sim/scenario/syntax/words.hpp"

namespace snowflk::sim::scenario {

inline constexpr i64 kIndexMax = 1'000'000'000;
constexpr ValueShape integer_shape(i64 low, i64 high) {
  return ValueShape{.kind = Kind::integer, .low = low, .high = high};
}

inline constexpr ValueShape kTextShape{.kind = Kind::text};
inline constexpr ValueShape kFileShape{.kind = Kind::file};
inline constexpr ValueShape kDigitsShape{.kind = Kind::digits};
inline constexpr ValueShape kBooleanShape{.kind = Kind::boolean};
inline constexpr ValueShape kDurationShape{.kind = Kind::duration};
inline constexpr ValueShape kFractionShape{.kind = Kind::fraction};
inline constexpr ValueShape kScalarShape{.kind = Kind::scalar};
inline constexpr ValueShape kNodeShape{.kind = Kind::node};
inline constexpr ValueShape kNodeOrNoneShape{.kind = Kind::voter};
inline constexpr ValueShape kLinkShape{.kind = Kind::link};
inline constexpr ValueShape kNumberShape{.kind = Kind::integer, .low = 0, .high = kIndexMax};
inline constexpr ValueShape kPositiveIntegerShape{
    .kind = Kind::integer, .low = 1, .high = kIndexMax};

inline constexpr ValueShape kTermListShape{.kind = Kind::list, .element = &kPositiveIntegerShape};
inline constexpr ValueShape kScalarsShape{.kind = Kind::list, .element = &kScalarShape};
inline constexpr ValueShape kLinksShape{.kind = Kind::one_or_list, .element = &kLinkShape};
inline constexpr ValueShape kNodeOrAllShape{.kind = Kind::member};
inline constexpr ValueShape kNodesShape{.kind = Kind::one_or_list, .element = &kNodeOrAllShape};
inline constexpr ValueShape kNodeOrLinkShape{.kind = Kind::node_or_link};
inline constexpr ValueShape kNodesOrLinksShape{.kind = Kind::one_or_list,
                                               .element = &kNodeOrLinkShape};
inline constexpr ValueShape kRoleShape{.kind = Kind::word, .words = kRoleWords};
inline constexpr ValueShape kOutcomeShape{.kind = Kind::word, .words = kOutcomeWords};
inline constexpr ValueShape kMessageShape{.kind = Kind::word, .words = kMessageTypeNames};
inline constexpr ValueShape kManualKindShape{.kind = Kind::word, .words = kManualEventKinds};
inline constexpr ValueShape kManualKindsShape{.kind = Kind::list, .element = &kManualKindShape};

inline constexpr ValueShape kVersionShape =
    integer_shape(wire::kPreviousProtocolVersion, wire::kProtocolVersion);
inline constexpr ValueShape kVersionByNodeShape{.kind = Kind::by_node, .element = &kVersionShape};
inline constexpr ValueShape kRolesShape{.kind = Kind::one_or_list, .element = &kRoleShape};
inline constexpr ValueShape kRolesByNodeShape{.kind = Kind::by_node, .element = &kRolesShape};
inline constexpr ValueShape kNumberByNodeShape{.kind = Kind::by_node, .element = &kNumberShape};
inline constexpr ValueShape kGlobalOrPerNodeNumberShape{.kind = Kind::all_or_by_node,
                                                        .element = &kNumberShape};
inline constexpr ValueShape kVoteByNodeShape{.kind = Kind::by_node, .element = &kNodeOrNoneShape};
inline constexpr ValueShape kTextByNodeShape{.kind = Kind::by_node, .element = &kTextShape};
inline constexpr ValueShape kFlagByNodeShape{.kind = Kind::by_node, .element = &kBooleanShape};
inline constexpr ValueShape kNodeListShape{.kind = Kind::list, .element = &kNodeShape};
inline constexpr ValueShape kNodeListByNodeShape{.kind = Kind::by_node, .element = &kNodeListShape};
inline constexpr ValueShape kLogByNodeShape{.kind = Kind::by_node, .element = &kTermListShape};
inline constexpr ValueShape kValuesShape{.kind = Kind::by_name, .element = &kScalarShape};
inline constexpr ValueShape kTextsByNameShape{.kind = Kind::by_name, .element = &kTextShape};
inline constexpr ValueShape kValuesByNodeShape{.kind = Kind::by_node, .element = &kValuesShape};
inline constexpr ValueShape kAnyValueShape{.kind = Kind::any};
inline constexpr ValueShape kFieldsShape{.kind = Kind::by_field, .element = &kAnyValueShape};
inline constexpr ValueShape kFieldsByNodeShape{.kind = Kind::by_node, .element = &kFieldsShape};
inline constexpr ValueShape kRepliesShape{.kind = Kind::by_proposal, .element = &kAnyValueShape};
inline constexpr ValueShape kOutcomesShape{.kind = Kind::by_proposal, .element = &kOutcomeShape};

constexpr ValueShape word_shape(std::span<const std::string_view> words) {
  return ValueShape{.kind = Kind::word, .words = words};
}

constexpr ValueShape object_shape(const ObjectSchema& form) {
  return ValueShape{.kind = Kind::form, .form = &form};
}

}  // namespace snowflk::sim::scenario
