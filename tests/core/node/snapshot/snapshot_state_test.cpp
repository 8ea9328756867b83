// The part of a snapshot that has the configuration and the sessions.
#include "core/node/snapshot/snapshot_state.hpp"

#include "core/wire/frame.hpp"
#include "tests/catch.hpp"

namespace snowflk::node {
namespace {

std::vector<std::byte> bytes_of_rest(const SnapshotExtension& rest) {
  std::vector<std::byte> bytes;
  append_extension(rest.configured ? &*rest.configured : nullptr, rest.table, rest.sessions,
                   rest.expiries, rest.clock_lead_ms, bytes);
  return bytes;
}

SnapshotExtension rest_with_everything() {
  const auto members = raft::Configuration::of(
      {{.id = {1}, .is_voter = true}, {.id = {4}, .directory = 7, .address = "host:1"}}, NodeId{4});
  REQUIRE(members);
  SnapshotExtension rest{
      .configured = raft::Configured{.index = LogIndex{5}, .configuration = *members},
      .table = {.as_of = LogIndex{5},
                .as_of_term = Term{2},
                .known_directories = {{.member = {1}, .id = 3}, {.member = {4}, .id = 7}}}};
  const machine::SessionBounds bounds{.sessions = 4, .bytes = 100, .idle_ms = 1000};
  const u64 session = rest.sessions.open(bounds, LogIndex{6}, WallTime{10}, wire::kProtocolVersion);
  static_cast<void>(rest.sessions.open(bounds, LogIndex{7}, WallTime{11}, wire::kProtocolVersion));
  rest.sessions.record({session, 1}, as_bytes("reply"), LogIndex{8}, WallTime{12});
  return rest;
}

TEST_CASE("the rest of a snapshot is refused, or read as it is, whatever byte is wrong") {
  SnapshotState state;
  state.index = LogIndex{9};
  state.as_of = LogIndex{5};
  const std::vector<std::byte> good = bytes_of_rest(rest_with_everything());
  REQUIRE(decode_extension(state, good));
  for (std::size_t at = 0; at < good.size(); ++at) {
    CAPTURE(at);
    CHECK(!decode_extension(state, Bytes{good}.first(std::max<std::size_t>(at, 1))));
    for (const unsigned bits : {0x00U, 0x01U, 0x80U, 0xffU}) {
      std::vector<std::byte> changed = good;
      changed[at] ^= static_cast<std::byte>(bits);
      const auto rest = decode_extension(state, changed);
      CHECK((!rest || bytes_of_rest(*rest) == changed));
    }
  }
  state.index = LogIndex{4};
  CHECK(!decode_extension(state, good));  // The configuration is newer than the snapshot.
}

}  // namespace
}  // namespace snowflk::node
