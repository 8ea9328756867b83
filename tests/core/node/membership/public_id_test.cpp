#include "core/kv/service.hpp"
#include "core/node/membership/member_directories.hpp"
#include "core/node/node.hpp"
#include "tests/catch.hpp"

namespace snowflk::node {

TEST_CASE("the id of a new directory is no invertible function of the boot entropy") {
  Options options;
  options.type = &kv::key_value_type();
  options.cluster = ClusterId{1};
  options.self = NodeId{1};
  options.voters = {options.self};
  options.bootstrap = true;
  Node node{options};
  Effects effects;
  node.step({}, Booted{.entropy = 42, .files = {}, .ids = {}}, effects);
  CHECK(node.directories().own() != bitcask::directory_id(42));
}

}  // namespace snowflk::node
