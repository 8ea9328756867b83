// The versions of a user-defined type that a binary supports, and the struct implementing each.
#pragma once

#include <optional>
#include <string>

#include "core/base/types.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::typed {

/// The `AnyType` must outlive this object.
class SupportedVersions {
 public:
  static constexpr u32 kVersionsMax = 64;

  /// All versions of `type`.
  explicit SupportedVersions(const AnyType& type)
      : SupportedVersions(type, type.version().number) {}
  /// The versions of `type` up to `newest`. REQUIRES: `type` includes that version.
  SupportedVersions(const AnyType& type, u32 newest);

  [[nodiscard]] u32 oldest() const { return oldest_; }
  [[nodiscard]] u32 newest() const { return newest_; }
  [[nodiscard]] bool has(u32 version) const { return oldest_ <= version && version <= newest_; }
  /// The type that implements `version`, clamped to the supported range.
  [[nodiscard]] const AnyType& type(u32 version = UINT32_MAX) const;
  /// Error text for an unsupported version: "version 1 of Bank, and this program has only version
  /// 2".
  [[nodiscard]] std::string unsupported_version_text(u32 version) const;
  /// Returns an error message if there are too many versions, or if one is not backward compatible
  /// with the commands of its predecessor.
  [[nodiscard]] std::optional<std::string> invalid() const;

 private:
  const AnyType* type_;
  u32 oldest_ = 1;
  u32 newest_;
};

}  // namespace snowflk::typed
