#include "sim/systems/full/journal/node_state.hpp"

#include "core/node/api/part_options.hpp"
#include "core/node/parts.hpp"
#include "sim/engine/state/serialize.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::sim::journal {
namespace {

/// Options are normally skipped, but these two are only set when the node boots.
void serialize_boot_options(auto& archive, const bitcask::StoreOptions& options) {
  state::serialize(archive, const_cast<u64&>(options.entropy));
  state::serialize(archive, const_cast<u64&>(options.directory));
}

class NodeSaver : public state::Saver {
 public:
  using Saver::Saver;
  void serialize_option(const std::same_as<bitcask::StoreOptions> auto& options) {
    serialize_boot_options(*this, options);
  }
};

class NodeLoader : public state::Loader {
 public:
  NodeLoader(Bytes from, const node::Options& options) : Loader(from), options_(options) {}
  void serialize_option(const std::same_as<bitcask::StoreOptions> auto& options) {
    serialize_boot_options(*this, options);
  }
  template <class T>
  [[nodiscard]] T make_default() const {
    if constexpr (std::is_same_v<T, raft::Raft>) {
      return raft::Raft{node::raft_options(options_), {}, raft::Log{}, {}, Prng{1, 1, 1}, {}};
    } else {
      return T{};
    }
  }

 private:
  const node::Options& options_;
};

}  // namespace

void save(const node::Node& node, std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(!node.is_recovering());
  NodeSaver saver{out};
  serialize(saver, const_cast<node::Parts&>(node.parts()));  // a Saver changes nothing
}

bool load(Bytes saved, node::Node& node) {
  NodeLoader loader{saved, node.options()};
  serialize(loader, const_cast<node::Parts&>(node.parts()));  // `node` is not const.
  const_cast<machine::Machine&>(node.replica().machine()).set_bounds(node.options().bounds);
  return !loader.failed() && loader.at_end();
}

void walk_node(state::Visitor& visitor, const node::Node& node) {
  state::walk(visitor, node.parts());
}

}  // namespace snowflk::sim::journal
