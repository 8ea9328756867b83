#include "sim/systems/full/check/node/no_false_removal.hpp"

#include <fmt/format.h>

#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

Finding NoFalseRemoval::observe(const World& world, NodeId stepped_node,
                                CheckedProperties& checked) {
  // Node ids are never reused, so a node listed in a later configuration was not removed.
  const node::MemberDirectories& directories = full_node(world, stepped_node).directories();
  if (directories.is_removed()) checked.note("true_removal");
  if (directories.is_removed() && directories.as_of() <= config_index_ &&
      (member_mask_ & node_mask_of(stepped_node)) != 0) {
    return violation_of(
        "true_removal",
        fmt::format(
            "node {} believes it was removed, but the configuration of entry {} lists it (at {})",
            stepped_node.value, config_index_.value, text_of(Instant{world.now().value})));
  }
  if (member_mask_ == 0 || config_index_ != world.membership().index()) {
    member_mask_ = ~world.membership().non_member_mask(world.supervisor().hosts());
    config_index_ = world.membership().index();
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
