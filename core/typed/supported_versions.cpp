#include "core/typed/supported_versions.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::typed {
namespace {

/// Whether `newer` is `older`, perhaps with more fields at its end.
bool is_extension_of(const CommandShape& newer, const CommandShape& older) {
  const auto is_same = [](const FieldShape& current, const FieldShape& other) {
    return current.name == other.name && current.full == other.full;
  };
  return newer.name == older.name && newer.reads == older.reads &&
         std::ranges::mismatch(older.fields, newer.fields, is_same).in1 == older.fields.end();
}

}  // namespace

SupportedVersions::SupportedVersions(const AnyType& type, u32 newest)
    : type_(&type), newest_(newest) {
  for (const AnyType* current = type_; current != nullptr; current = current->previous()) {
    oldest_ = current->version().since;
  }
  SNOWFLK_ASSERT(oldest_ <= newest && newest <= type.version().number);
}

const AnyType& SupportedVersions::type(u32 version) const {
  const u32 nearest = std::clamp(version, oldest_, newest_);
  const AnyType* found = type_;
  while (found->version().since > nearest) {
    found = found->previous();
    SNOWFLK_ASSERT(found != nullptr);
  }
  return *found;
}

std::string SupportedVersions::unsupported_version_text(u32 version) const {
  const std::string supported_prefix =
      oldest_ == newest_ ? "version " : "versions " + std::to_string(oldest_) + " to ";
  return "version " + std::to_string(version) + " of " + std::string{type_->name()} +
         ", and this program has only " + supported_prefix + std::to_string(newest_);
}

std::optional<std::string> SupportedVersions::invalid() const {
  const std::string name{type_->name()};
  if (newest_ - oldest_ >= kVersionsMax) {
    return name + " has more than " + std::to_string(kVersionsMax) + " versions: remove the oldest";
  }
  for (u32 version = oldest_ + 1; has(version); ++version) {
    const std::vector<CommandShape>& previous_commands = type(version - 1).commands();
    const auto changed =
        std::ranges::mismatch(type(version).commands(), previous_commands, is_extension_of).in2;
    if (changed == previous_commands.end()) continue;
    return "version " + std::to_string(version) + " of " + name + " must keep the command " +
           changed->name +
           " at the same position and with the same fields: a new version may only append commands "
           "and fields";
  }
  return std::nullopt;
}

}  // namespace snowflk::typed
