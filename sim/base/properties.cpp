#include "sim/base/properties.hpp"

#include <utility>

#include "core/kv/service.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::sim {

Violation violation_of(ViolatedProperty property, std::string message, std::string_view rule) {
  return {.property = std::string{property.name},
          .kind = property.kind,
          .sentence = std::move(message),
          .rule = std::string{rule}};
}

std::string_view paper_rule_of(std::string_view property) {
  const PropertySpec* const spec = find_property(property);
  return spec == nullptr ? "" : spec->waivable.paper_rule;
}

bool can_be_waived(std::string_view property) {
  const PropertySpec* const spec = find_property(property);
  return spec != nullptr && spec->waivable.rank != 0;
}

std::string waivable_properties() {
  auto specs = kCoverageTrackedProperties;
  std::ranges::sort(specs, {}, [](const PropertySpec* spec) {
    return std::pair{spec->waivable.rank, spec->name};
  });
  std::string names;
  for (const PropertySpec* spec : specs) {
    if (spec->waivable.rank != 0) names.append(names.empty() ? "" : ", ") += spec->name;
  }
  return names;
}

bool with::user_invariant(O world) {
  return type(world) && kv::service_of(world.type).type()->has_check();
}

bool with::type_versions(O world) { return world.type->newest_version() > 1; }

}  // namespace snowflk::sim
