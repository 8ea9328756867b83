// A user's type as text, so that directories and peers of another type are refused by name.
//
//   Counter
//   add by=whole number of 64 bits
//   get
//
// The first line is the type; from version 2 on it is "Counter version 2". Each other line is a
// command with its fields, in the type's order.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/types.hpp"
#include "core/typed/program.hpp"

namespace snowflk::typed {

/// Describes `version`, or the nearest one that `type` has. Each line ends with a newline.
std::string describe(const AnyType& type, u32 version = UINT32_MAX);
/// The version that a description names.
u32 version_in(std::string_view description);
/// At most 1,000 bytes of a user's text, with spaces in place of control characters.
std::string one_line(std::string_view text);

/// Whether a type may have more than the other one: a command more, or another field at the end of
/// a command. Then it can read what the other one has written.
enum class Growth : u8 { refused, allowed };

/// Why a program that replicates `own` cannot work with what was described by `other`, as a
/// sentence that names both. Nothing: it can. An empty description is the key-value store.
std::optional<std::string> difference(std::string_view own, std::string_view other, Growth growth);

/// The same for a program with all versions of `own`; null: the key-value store. It is compared in
/// the version that `other` names.
std::optional<std::string> program_difference(const AnyType* own, std::string_view other,
                                              Growth growth);
/// Whether `other` describes `own` in a version that the program lacks.
bool is_other_version(const AnyType* own, std::string_view other);

/// Why `type` cannot take a state whose shape is `other` (snowflk/shape.hpp), as a clause that
/// names the type and a field. Nothing: it can.
std::optional<std::string> shape_difference(const AnyType& type, std::string_view other);

}  // namespace snowflk::typed
