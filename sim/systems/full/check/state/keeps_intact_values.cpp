#include "sim/systems/full/check/state/keeps_intact_values.hpp"

#include <utility>

#include "core/node/node.hpp"
#include "sim/base/text/command_text.hpp"

namespace snowflk::sim {

Finding KeepsIntactValues::observe(const StepView& view) {
  const bitcask::Records& records = view.state->replica().records();
  has_seen_lost_value_ |= records.lost_values() != 0;
  std::vector<std::string>& intact_keys = intact_keys_[view.node.value - 1];
  if (has_event<node::SnapshotReceived>(view.events)) {
    view.mark_property_checked("keeps_intact_values");
    if (!has_seen_lost_value_) return std::nullopt;
    intact_keys.clear();
    records.for_each([&](Bytes key, const bitcask::KeyLookup& found) {
      if (!found.location.is_lost()) intact_keys.emplace_back(as_text(key));
    });
  } else if (has_event<node::Started>(view.events)) {
    for (const std::string& key : std::exchange(intact_keys, {})) {
      if (!records.find(as_bytes(key)).location.is_lost()) continue;
      std::string what = "has installed a snapshot that lacks its value of the key ";
      append_value(what, key);
      return make_step_violation(view, "keeps_intact_values", what);
    }
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
