// The versions of a user's type that one program has, and the struct that stands for each.
#pragma once

#include <optional>
#include <string>

#include "core/base/types.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::typed {

/// Borrows the type.
class Program {
 public:
  static constexpr u32 kVersionsMax = 64;

  /// All versions of `type`.
  explicit Program(const AnyType& type) : Program(type, type.version().number) {}
  /// Only those up to `newest`. REQUIRES: `type` has that one.
  Program(const AnyType& type, u32 newest);

  [[nodiscard]] u32 oldest() const { return oldest_; }
  [[nodiscard]] u32 newest() const { return newest_; }
  [[nodiscard]] bool has(u32 version) const { return oldest_ <= version && version <= newest_; }
  /// The struct of `version`, or of the nearest one that the program has.
  [[nodiscard]] const AnyType& type(u32 version = UINT32_MAX) const;
  /// "version 1 of Bank, and this program has only version 2"
  [[nodiscard]] std::string lacks(u32 version) const;
  /// Why a version cannot carry out the commands of the one before it, as a sentence.
  [[nodiscard]] std::optional<std::string> invalid() const;

 private:
  const AnyType* type_;
  u32 oldest_ = 1;
  u32 newest_;
};

}  // namespace snowflk::typed
