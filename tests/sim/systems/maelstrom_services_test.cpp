// Maelstrom's services keep their contracts, and no more.
#include <set>

#include "sim/systems/maelstrom/services.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::maelstrom {
namespace {

struct ServiceCaller {
  ServiceAnswer call(u32 node, const Json& request) {
    return services.handle(service, NodeId{node}, request, now, prng);
  }
  void write(u32 node, const Json& value) {
    call(node, {{"type", "write"}, {"key", 1}, {"value", value}});
  }
  /// Returns -1 for an absent key.
  int read(u32 node) { return call(node, {{"type", "read"}, {"key", 1}}).body.value("value", -1); }

  std::string_view service;
  Prng prng{1, 0, 0};
  Services services{};
  VirtualTime now{};
};

TEST_CASE("lin-kv compares values structurally, and creates keys on request") {
  ServiceCaller store{"lin-kv"};
  Json cas{{"type", "cas"}, {"key", 1}, {"from", Json::array({1, 2})}, {"to", 7}};
  CHECK(store.call(1, cas).body["code"] == 20);
  cas["create_if_not_exists"] = true;
  CHECK(store.call(1, cas).body["type"] == "cas_ok");
  CHECK(store.call(1, cas).body["code"] == 22);
  store.write(2, Json::array({1, 2}));
  CHECK(store.call(1, cas).body["type"] == "cas_ok");
  CHECK(store.read(3) == 7);
  CHECK(store.call(1, {{"type", "delete"}}).body.is_null());
}

TEST_CASE("seq-kv may be stale, but never goes back, and a new write catches up") {
  std::set<int> first_reads;
  for (u64 seed = 1; seed <= 50; ++seed) {
    ServiceCaller store{"seq-kv", Prng{seed, 0, 0}};
    for (int value = 0; value < 3; ++value) store.write(1, value);
    CHECK(store.read(1) == 2);
    const ServiceAnswer first = store.call(2, {{"type", "read"}, {"key", 1}});
    const int value = first.body.value("value", -1);
    CHECK(first.newest_value.has_value() == (value != 2));
    CHECK(store.read(2) >= value);
    first_reads.insert(value);
    store.call(3, {{"type", "write"}, {"key", 2}, {"value", 0}});
    CHECK(store.read(3) == 2);
    store.services.stop_staleness();
    CHECK(store.read(4) == 2);
  }
  CHECK(first_reads == std::set{-1, 0, 1, 2});
}

TEST_CASE("lww-kv misses a write for a while") {
  ServiceCaller store{"lww-kv"};
  store.write(1, 5);
  for (const std::set<int>& expected : {std::set{-1, 5}, std::set{5}}) {
    std::set<int> values;
    for (int read = 0; read < 20; ++read) values.insert(store.read(1));
    CHECK(values == expected);
    store.now = store.now + seconds(1);
  }
}

TEST_CASE("lin-tso counts for all nodes") {
  ServiceCaller oracle{"lin-tso"};
  CHECK(oracle.call(1, {{"type", "ts"}}).body["ts"] == 0);
  CHECK(oracle.call(2, {{"type", "ts"}}).body["ts"] == 1);
}

}  // namespace
}  // namespace snowflk::sim::maelstrom
