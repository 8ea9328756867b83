#include "sim/journal/node_state.hpp"

#include "core/node/parts.hpp"
#include "sim/journal/serialize.hpp"

namespace snowflk::sim::journal {

void save(const node::Node& node, std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(!node.is_recovering());
  Saver saver{out};
  serialize(saver, const_cast<node::Parts&>(node.parts()));  // a Saver changes nothing
}

bool load(Bytes saved, node::Node& node) {
  Loader loader{saved, node.options()};
  serialize(loader, const_cast<node::Parts&>(node.parts()));  // `node` is not const.
  const_cast<machine::Machine&>(node.replica().machine()).set_bounds(node.options().bounds);
  return !loader.failed() && loader.at_end();
}

}  // namespace snowflk::sim::journal
