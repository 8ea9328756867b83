// core/raft/configuration.cpp: quorums, and the encoding of configuration entries.
#include "core/raft/configuration.hpp"

#include "tests/catch.hpp"
#include "tests/support/raft_cluster.hpp"

namespace snowflk::testing {
namespace {

using raft::Configuration;

bool are_majority(const Configuration& members, const std::vector<u32>& some) {
  return members.holds_for_majority(
      [&](NodeId id) { return std::ranges::find(some, id.value) != some.end(); });
}

/// A joint configuration from voters {1, 2, 3} to {3, 4, 5}, with learner 6.
Configuration joint_of_six() {
  return *configuration_of({1, 2, 3}, {4, 5, 6}).joint_with(configuration_of({3, 4, 5}, {6}));
}

std::vector<raft::Member> members_up_to(u32 count, u32 voters) {
  std::vector<raft::Member> members;
  for (u32 id = 1; id <= count; ++id) members.push_back({.id = {id}, .is_voter = id <= voters});
  return members;
}

TEST_CASE("learners count in no majority") {
  const Configuration members = configuration_of({1, 3, 5}, {2, 4});
  CHECK(are_majority(members, {1, 5}));
  CHECK_FALSE(are_majority(members, {1, 2, 4}));
  CHECK(members.majority_reached([](NodeId id) { return id.value % 2 == 0 ? 9 : id.value; }) == 3);
  CHECK((members.has(n2) && !members.votes(n2)));
  CHECK_FALSE(members.votes(NodeId{6}));
  CHECK(configuration_of({2}, {1, 3}).is_only_voter(n2));
  CHECK_FALSE(configuration_of({2}, {1, 3}).is_only_voter(n1));
  CHECK_FALSE(configuration_of({2}).is_only_voter(n1));
}

TEST_CASE("a joint configuration needs a majority of the old voters and one of the new") {
  const Configuration joint = joint_of_six();
  REQUIRE(joint.is_joint());
  CHECK(are_majority(joint, {2, 3, 4}));
  CHECK(are_majority(joint, {1, 2, 4, 5}));
  CHECK_FALSE(are_majority(joint, {1, 2, 3, 6}));
  CHECK_FALSE(are_majority(joint, {3, 4, 5, 6}));
  CHECK_FALSE(are_majority(joint, {1, 2, 4}));  // It would be a majority of the union.
  CHECK(joint.majority_reached([](NodeId id) { return id.value; }) == 2);
  CHECK((joint.votes(n1) && !joint.stays_voter(n1)));
  CHECK(joint.after_joint() == configuration_of({3, 4, 5}, {6}));
  CHECK(configuration_of({1, 2, 3}, {4}).voters_changed_by(configuration_of({3, 4}, {5})) == 3);
}

TEST_CASE("an invalid member set is rejected") {
  const NodeId highest{99};
  CHECK(Configuration::of(members_up_to(18, 9), highest).has_value());
  CHECK_FALSE(Configuration::of(members_up_to(19, 9), highest));
  CHECK_FALSE(Configuration::of(members_up_to(10, 10), highest));
  CHECK_FALSE(Configuration::of(members_up_to(3, 0), highest));
  CHECK_FALSE(Configuration::of(members_up_to(3, 3), n2));
  for (const u32 first : {0U, 2U, 3U}) {
    auto members = members_up_to(3, 3);
    members.front().id = NodeId{first};
    CHECK_FALSE(Configuration::of(members, highest));
  }
  auto members = members_up_to(1, 1);
  members.front().address.assign(raft::kAddressBytesMax + 1, 'a');
  CHECK_FALSE(Configuration::of(members, highest));
}

TEST_CASE("a configuration is decoded as it was encoded, and other bytes are refused") {
  std::vector<raft::Member> members = joint_of_six().members();
  members.back().directory = 77;
  members.back().address = "host:7001";
  const Configuration whole = *Configuration::of(members, NodeId{9});
  std::vector<std::byte> payload;
  whole.encode(payload);
  CHECK(payload.size() == whole.encoded_bytes());
  CHECK(Configuration::decode(payload) == whole);
  for (std::size_t size = 0; size < payload.size(); ++size) {
    CHECK_FALSE(Configuration::decode(Bytes{payload}.first(size)));
  }
  for (std::size_t bit = 0; bit < payload.size() * 8; ++bit) {
    std::vector<std::byte> flipped = payload;
    flipped[bit / 8] ^= static_cast<std::byte>(1U << (bit % 8));
    const auto other = Configuration::decode(flipped);
    std::vector<std::byte> again;
    if (other) other->encode(again);
    CHECK((!other || again == flipped));
  }
  payload.emplace_back();
  CHECK_FALSE(Configuration::decode(payload));
}

TEST_CASE("a log that is compacted keeps the last configuration before its first entry") {
  raft::Log log{log_of({1, 1, 1, 1, 1})};
  log.configure(LogIndex{1}, configuration_of({1}));
  log.configure(LogIndex{2}, configuration_of({1}, {2}));
  log.configure(LogIndex{5}, configuration_of({1}, {2, 3}));
  log.compact(LogIndex{3});
  CHECK(log.configurations().size() == 2);
  log.truncate(LogIndex{5});
  REQUIRE(log.configurations().size() == 1);
  CHECK(log.configured_at(LogIndex{4})->configuration == configuration_of({1}, {2}));
}

}  // namespace
}  // namespace snowflk::testing
