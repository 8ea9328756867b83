// Value types (shapes) shared by the schema tables for scenario files.
#pragma once

#include <array>
#include <string_view>

#include "sim/base/versions.hpp"
#include "sim/scenario/syntax/form.hpp"
#include "sim/scenario/syntax/words.hpp"

namespace snowflk::sim::scenario {

inline constexpr i64 kIndexMax = 1'000'000'000;
constexpr ValueShape integer_shape(i64 low, i64 high) {
  return ValueShape{.kind = Kind::integer, .low = low, .high = high};
}

inline constexpr ValueShape kText{.kind = Kind::text};
inline constexpr ValueShape kFile{.kind = Kind::file};
inline constexpr ValueShape kDigits{.kind = Kind::digits};
inline constexpr ValueShape kBoolean{.kind = Kind::boolean};
inline constexpr ValueShape kDuration{.kind = Kind::duration};
inline constexpr ValueShape kFractionShape{.kind = Kind::fraction};
inline constexpr ValueShape kScalar{.kind = Kind::scalar};
inline constexpr ValueShape kNode{.kind = Kind::node};
inline constexpr ValueShape kVoter{.kind = Kind::voter};
inline constexpr ValueShape kLink{.kind = Kind::link};
inline constexpr ValueShape kNumber{.kind = Kind::integer, .low = 0, .high = kIndexMax};
inline constexpr ValueShape kTerm{.kind = Kind::integer, .low = 1, .high = kIndexMax};

inline constexpr ValueShape kTerms{.kind = Kind::list, .element = &kTerm};
inline constexpr ValueShape kScalars{.kind = Kind::list, .element = &kScalar};
inline constexpr ValueShape kLinks{.kind = Kind::one_or_list, .element = &kLink};
inline constexpr ValueShape kNodeOrAll{.kind = Kind::member};
inline constexpr ValueShape kNodes{.kind = Kind::one_or_list, .element = &kNodeOrAll};
inline constexpr ValueShape kNodeOrLink{.kind = Kind::node_or_link};
inline constexpr ValueShape kNodesOrLinks{.kind = Kind::one_or_list, .element = &kNodeOrLink};
inline constexpr ValueShape kRole{.kind = Kind::word, .words = kRoleWords};
inline constexpr ValueShape kOutcome{.kind = Kind::word, .words = kOutcomeWords};
inline constexpr ValueShape kMessage{.kind = Kind::word, .words = kMessageTypeNames};
inline constexpr ValueShape kManualKindShape{.kind = Kind::word, .words = kManualEventKinds};
inline constexpr ValueShape kManualKindsShape{.kind = Kind::list, .element = &kManualKindShape};

inline constexpr ValueShape kVersion = integer_shape(-kVersionOffsetMax, kVersionOffsetMax);
inline constexpr ValueShape kVersionByNode{.kind = Kind::by_node, .element = &kVersion};
inline constexpr ValueShape kRoles{.kind = Kind::one_or_list, .element = &kRole};
inline constexpr ValueShape kRolesByNode{.kind = Kind::by_node, .element = &kRoles};
inline constexpr ValueShape kNumberByNode{.kind = Kind::by_node, .element = &kNumber};
inline constexpr ValueShape kGlobalOrPerNodeNumber{.kind = Kind::all_or_by_node,
                                                   .element = &kNumber};
inline constexpr ValueShape kVoteByNode{.kind = Kind::by_node, .element = &kVoter};
inline constexpr ValueShape kTextByNode{.kind = Kind::by_node, .element = &kText};
inline constexpr ValueShape kFlagByNode{.kind = Kind::by_node, .element = &kBoolean};
inline constexpr ValueShape kNodeList{.kind = Kind::list, .element = &kNode};
inline constexpr ValueShape kNodeListByNode{.kind = Kind::by_node, .element = &kNodeList};
inline constexpr ValueShape kLogByNode{.kind = Kind::by_node, .element = &kTerms};
inline constexpr ValueShape kValues{.kind = Kind::by_name, .element = &kScalar};
inline constexpr ValueShape kTextsByName{.kind = Kind::by_name, .element = &kText};
inline constexpr ValueShape kValuesByNode{.kind = Kind::by_node, .element = &kValues};
inline constexpr ValueShape kAnyValue{.kind = Kind::any};
inline constexpr ValueShape kFields{.kind = Kind::by_field, .element = &kAnyValue};
inline constexpr ValueShape kFieldsByNode{.kind = Kind::by_node, .element = &kFields};
inline constexpr ValueShape kReplies{.kind = Kind::by_proposal, .element = &kAnyValue};
inline constexpr ValueShape kOutcomes{.kind = Kind::by_proposal, .element = &kOutcome};

constexpr ValueShape word_shape(std::span<const std::string_view> words) {
  return ValueShape{.kind = Kind::word, .words = words};
}

constexpr ValueShape object_shape(const ObjectSchema& form) {
  return ValueShape{.kind = Kind::form, .form = &form};
}

}  // namespace snowflk::sim::scenario
