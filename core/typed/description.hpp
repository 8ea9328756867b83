// A user's type as text, so that directories and peers of another type are refused by name.
//
//   Counter
//   add by=whole number of 64 bits
//   get
//
// The first line is the type. Each other line is a command with its fields, in the type's order.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/types.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::typed {

/// Each line ends with a newline.
std::string describe(const AnyType& type);

/// Whether a type may have more than the other one: a command more, or another field at the end of
/// a command. Then it can read what the other one has written.
enum class Growth : u8 { refused, allowed };

/// Why a program that replicates `own` cannot work with what was described by `other`, as a
/// sentence that names both. Nothing: it can. An empty description is the key-value store.
std::optional<std::string> difference(std::string_view own, std::string_view other, Growth growth);

/// Why `type` cannot take a state whose shape is `other` (snowflk/shape.hpp), as a clause that
/// names the type and a field. Nothing: it can.
std::optional<std::string> shape_difference(const AnyType& type, std::string_view other);

}  // namespace snowflk::typed
