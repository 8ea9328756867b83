// Tracking of members' directory IDs: cluster bootstrap, and rejection of unknown directories.
#include "core/node/membership/member_directories.hpp"

#include <array>
#include <map>

#include "tests/catch.hpp"

namespace snowflk::node {
namespace {

const std::vector<NodeId> kMembers{NodeId{1}, NodeId{2}, NodeId{3}};

/// `MemberDirectories` instances with direct message delivery and instant persistence.
struct Members {
  std::map<u32, MemberDirectories> members;
  std::map<u32, bitcask::DirectoryIds> disks;

  void start(u32 id, bool early = false) {
    const bitcask::Identity self{.cluster = ClusterId{7}, .node = NodeId{id}};
    members.erase(id);
    MemberDirectories& directories =
        members.emplace(id, MemberDirectories{self, kMembers}).first->second;
    const auto disk = disks.find(id);
    std::optional<bitcask::DirectoryIds> found;
    if (disk != disks.end()) found = disk->second;
    directories.open(found, 1000 * id + starts);
    if (early) directories.mark_predates_directory_ids();
    starts += 1;
    store(id);
  }
  void store(u32 id) {
    while (const auto ids = members.at(id).begin_persist()) {
      disks[id] = *ids;
      members.at(id).on_persisted();
    }
  }
  void tell(u32 from, u32 to) {
    std::vector<std::byte> scratch;
    const auto said =
        PeerHandshake::of(NodeId{from}, members.at(from).directories(Term{5}, scratch));
    REQUIRE(said.has_value());
    members.at(to).on_handshake(*said);
    store(to);
  }
  /// Runs a few rounds of all-to-all exchange.
  void talk(const std::vector<u32>& who = {1, 2, 3}) {
    for (int round = 0; round < 3; ++round) {
      for (const u32 from : who) {
        for (const u32 to : who) {
          if (from != to) tell(from, to);
        }
      }
    }
  }
  /// The disk of `id` is lost, and the node is started as if it were new.
  void lose_disk(u32 id) {
    disks.erase(id);
    start(id);
    for (auto& [other, directories] : members) {
      if (other != id) directories.forget(NodeId{id});
    }
  }
  u64 starts = 0;
};

Members three() {
  Members members;
  for (const u32 id : {1U, 2U, 3U}) members.start(id);
  return members;
}

}  // namespace

TEST_CASE("a node that has missed a replacement trusts only a known member") {
  Members members = three();
  members.talk();
  members.lose_disk(2);
  members.members.at(1).replace(NodeId{2}, members.members.at(2).own(), LogIndex{9}, Term{4});
  members.store(1);
  members.talk({1, 2});
  const MemberDirectories& behind = members.members.at(3);
  members.members.at(3).forget(NodeId{1});
  members.tell(2, 3);
  CHECK(behind.refuses(NodeId{2}));
  members.tell(1, 3);
  CHECK_FALSE(behind.refuses(NodeId{2}));

  members.lose_disk(2);  // Nobody knows this directory.
  members.tell(2, 3);
  CHECK(behind.refuses(NodeId{2}));
}

TEST_CASE("of two histories, only the node that has bootstrapped yields") {
  const auto member_of = [](u32 self, const std::vector<bitcask::KnownDirectory>& members,
                            u64 as_of) {
    const bitcask::Identity identity{.cluster = ClusterId{7}, .node = NodeId{self}};
    bitcask::DirectoryIds disk = bitcask::bootstrapped_ids(identity, {NodeId{1}});
    disk.ids = {std::ranges::find(members, identity.node, &bitcask::KnownDirectory::member)->id};
    disk.founders = {NodeId{1}};
    disk.members = members;
    disk.as_of = LogIndex{as_of};
    disk.as_of_term = Term{1};
    disk.created_at = WallTime{members.front().id == 11 ? 1'000 : 2'000};
    MemberDirectories directories{identity, disk.founders};
    directories.open(disk, 0);
    return directories;
  };
  const auto handshake_of = [](u32 from, const MemberDirectories& directories) {
    std::vector<std::byte> scratch;
    return PeerHandshake::of(NodeId{from}, directories.directories(Term{1}, scratch)).value();
  };
  const std::vector<bitcask::KnownDirectory> first{{NodeId{1}, 11}, {NodeId{2}, 21, true}};
  const u32 joined = GENERATE(2U, 3U);
  const std::vector<bitcask::KnownDirectory> second{{NodeId{1}, 13}, {NodeId{joined}, 23, true}};
  const u64 second_as_of = GENERATE(5U, 50U);
  MemberDirectories original = member_of(2, first, 10);
  const MemberDirectories bootstrapped = member_of(1, second, second_as_of);
  CHECK(bootstrapped.is_from_other_history(handshake_of(2, original)));
  CHECK(bootstrapped.has_bootstrapped_after(original.created_at()));
  CHECK_FALSE(member_of(1, first, 10).has_bootstrapped_after(bootstrapped.created_at()));
  CHECK_FALSE(member_of(joined, second, second_as_of).has_bootstrapped_after(WallTime{}));
  CHECK_FALSE(original.is_replaced(handshake_of(1, bootstrapped)));
  original.on_handshake(handshake_of(1, bootstrapped));
  original.on_handshake(handshake_of(joined, member_of(joined, second, second_as_of)));
  CHECK_FALSE(original.is_removed());
  CHECK(original.refuses(NodeId{1}));
  CHECK((joined == 2 || original.refuses(NodeId{joined})));
}

TEST_CASE("a cluster begins when every member has stored the ids of all") {
  Members members = three();
  members.talk({1, 2});
  CHECK(!members.members.at(1).begun());
  CHECK(members.members.at(1).missing() == std::vector{NodeId{3}});
  members.talk();
  for (const u32 id : {1U, 2U, 3U}) CHECK(members.members.at(id).begun());
  CHECK(!members.members.at(1).refuses(NodeId{2}));
}

TEST_CASE("a disk that is lost before the cluster begins is replaced by the next one") {
  Members members = three();
  members.talk({1, 2});
  members.lose_disk(2);
  members.talk();
  for (const u32 id : {1U, 2U, 3U}) CHECK(members.members.at(id).begun());
}

TEST_CASE("restored directories begin a cluster unless their ids show different backups") {
  const auto begins = [](const std::array<u64, 3>& ids) {
    Members members;
    for (const u32 id : {1U, 2U, 3U}) {
      bitcask::DirectoryIds& disk = members.disks[id];
      disk.generation = 1;
      disk.identity = {.cluster = ClusterId{7}, .node = NodeId{id}};
      disk.as_of = LogIndex{9};
      disk.ids.resize(ids.size());
      disk.ids[id - 1] = ids.at(id - 1);
      members.start(id);
    }
    members.talk();
    return members.members.at(1).begun();
  };
  using bitcask::make_restored_directory_id;
  CHECK(begins({make_restored_directory_id(1, 50), make_restored_directory_id(2, 50),
                make_restored_directory_id(3, 50)}));
  CHECK_FALSE(begins({make_restored_directory_id(1, 50), make_restored_directory_id(2, 50),
                      make_restored_directory_id(3, 51)}));
  // One of the directories was restored by an earlier release.
  CHECK(begins({make_restored_directory_id(1, 50), make_restored_directory_id(2, 50),
                bitcask::directory_id(3)}));
}

TEST_CASE("a member that comes back with another directory is refused, and does not take part") {
  Members members = three();
  members.talk();
  members.lose_disk(2);
  members.talk();
  CHECK(!members.members.at(2).begun());
  CHECK(members.members.at(2).first_refusing_member() == NodeId{1});
  CHECK(members.members.at(1).refuses(NodeId{2}));
  CHECK(members.members.at(3).refuses(NodeId{2}));
  CHECK(!members.members.at(1).refuses(NodeId{3}));
}

TEST_CASE("a bootstrapped member notifies the others, even if one is down") {
  Members members = three();
  members.talk();
  // Member 3's latest ID record was corrupted, so it has forgotten that bootstrap completed.
  members.disks.at(3).begun = false;
  members.start(3);
  CHECK(!members.members.at(3).begun());
  members.tell(1, 3);
  CHECK(members.members.at(3).begun());
}

TEST_CASE("after a restart the ids are known") {
  Members members = three();
  members.talk();
  for (const u32 id : {1U, 2U, 3U}) members.start(id);
  for (const u32 id : {1U, 2U, 3U}) CHECK(members.members.at(id).begun());
  CHECK(!members.members.at(1).refuses(NodeId{2}));  // Node 2 has not sent its ID yet.
}

TEST_CASE("directories from before there were ids take part at once, and a lost one is noticed") {
  Members members;
  for (const u32 id : {1U, 2U, 3U}) members.start(id, true);
  for (const u32 id : {1U, 2U, 3U}) CHECK(members.members.at(id).begun());
  members.talk({1, 2});
  CHECK(!members.members.at(1).refuses(NodeId{2}));
  members.lose_disk(2);  // known
  members.lose_disk(3);  // never seen
  members.talk();
  CHECK(members.members.at(1).refuses(NodeId{2}));
  CHECK(members.members.at(1).refuses(NodeId{3}));
  CHECK(!members.members.at(2).begun());
  CHECK(!members.members.at(3).begun());
}

TEST_CASE("a directory that comes back after it was replaced is refused by a majority") {
  Members members = three();
  members.talk();
  const bitcask::DirectoryIds old = members.disks.at(3);
  members.lose_disk(3);
  members.talk();
  const u64 directory = members.members.at(3).own();
  for (const u32 id : {1U, 2U}) {
    members.members.at(id).replace(NodeId{3}, directory, LogIndex{9}, Term{4});
    members.store(id);
  }
  members.disks[3] = old;
  members.start(3);
  members.tell(1, 3);
  CHECK(members.members.at(3).first_refusing_member() == NodeId{1});
  CHECK(members.members.at(3).is_refused_by(NodeId{1}));
  CHECK_FALSE(members.members.at(3).is_refused_by(NodeId{2}));
  members.tell(2, 3);
  CHECK(members.members.at(3).is_refused_by(NodeId{2}));
}

TEST_CASE("a member that has yet to apply a replacement does not count against the new directory") {
  Members members = three();
  members.talk();
  members.lose_disk(3);
  members.talk();
  members.members.at(1).replace(NodeId{3}, members.members.at(3).own(), LogIndex{9}, Term{4});
  members.store(1);
  members.tell(1, 3);
  members.tell(2, 3);
  REQUIRE(members.members.at(3).begun());
  CHECK(members.members.at(3).first_refusing_member().nobody());
}

TEST_CASE("a single member needs nobody") {
  MemberDirectories directories{{.cluster = ClusterId{7}, .node = NodeId{4}}, {NodeId{4}}};
  directories.open(std::nullopt, 1);
  CHECK(!directories.begun());
  REQUIRE(directories.begin_persist().has_value());
  directories.on_persisted();
  CHECK(directories.begun());
}

TEST_CASE("ids survive in their file, and damaged ones are skipped") {
  bitcask::DirectoryIds ids{.generation = 3,
                            .identity = {.cluster = ClusterId{7}, .node = NodeId{2}},
                            .begun = true,
                            .early = false,
                            .lost_votes_up_to_term = Term{4},
                            .as_of = LogIndex{9},
                            .ids = {5, 6, 7}};
  std::vector<std::byte> files(bitcask::kIdsFiles * bitcask::kIdsFileBytes);
  const MutableBytes odd = MutableBytes{files}.last(bitcask::kIdsFileBytes);
  const MutableBytes even = MutableBytes{files}.first(bitcask::kIdsFileBytes);
  CHECK(!bitcask::decode_directory_ids(files));
  encode_directory_ids(ids, odd);
  CHECK(bitcask::decode_directory_ids(files) == ids);
  const bitcask::DirectoryIds before = ids;
  ids.generation = 4;
  ids.ids = {5, 6, 8};
  encode_directory_ids(ids, even);
  CHECK(bitcask::decode_directory_ids(files) == ids);
  even[60] ^= std::byte{1};
  CHECK(bitcask::decode_directory_ids(files) == before);
  CHECK(!bitcask::decode_directory_ids({}));
}

}  // namespace snowflk::node
