#include "sim/journal/node_state.hpp"

#include "sim/journal/carry.hpp"

namespace snowflk::sim::journal {

void save(const node::Node& node, std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(!node.is_recovering());
  Saver saver{out};
  carry(saver, const_cast<node::Node&>(node));  // a Saver changes nothing
}

bool load(Bytes saved, node::Node& node) {
  const node::Options options = node.options();
  Loader loader{saved, options};
  carry(loader, node);
  return !loader.failed() && loader.ended();
}

}  // namespace snowflk::sim::journal
