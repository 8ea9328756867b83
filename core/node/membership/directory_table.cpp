#include "core/node/membership/directory_table.hpp"

#include <algorithm>

namespace snowflk::node {

std::optional<DirectoryTable> DirectoryTable::of(LogIndex as_of,
                                                 const std::vector<NodeId>& initial_members,
                                                 Bytes ids) {
  if (ids.size() != initial_members.size() * sizeof(u64)) return std::nullopt;
  DirectoryTable table{.as_of = as_of};
  for (const NodeId initial_member : initial_members) {
    const u64 id = trace::loaded<u64>(ids.data() + table.known_directories.size() * sizeof(u64));
    table.known_directories.push_back({.member = initial_member, .id = id});
  }
  return table;
}

void DirectoryTable::encode_directory_ids(std::vector<std::byte>& ids) const {
  ids.resize(known_directories.size() * sizeof(u64));
  std::byte* at = ids.data();
  for (const bitcask::KnownDirectory& known_directory : known_directories) {
    at = trace::store(at, known_directory.id);
  }
}

const bitcask::KnownDirectory* DirectoryTable::find(NodeId member) const {
  const auto found = std::ranges::find(known_directories, member, &bitcask::KnownDirectory::member);
  return found == known_directories.end() ? nullptr : &*found;
}

u64 DirectoryTable::id_of(NodeId member) const {
  const bitcask::KnownDirectory* known_directory = find(member);
  return known_directory == nullptr ? 0 : known_directory->id;
}

std::optional<PeerHandshake> PeerHandshake::of(NodeId from, const wire::Directories& peer_message) {
  auto known_directories = bitcask::decode_known_directories(peer_message.members);
  if (!known_directories) return std::nullopt;
  return PeerHandshake{.from = from,
                       .term = peer_message.term,
                       .own = peer_message.own,
                       .begun = peer_message.begun,
                       .early = peer_message.early,
                       .damaged = peer_message.damaged,
                       .restored = peer_message.restored,
                       .table = {.as_of = peer_message.as_of,
                                 .as_of_term = peer_message.as_of_term,
                                 .known_directories = *std::move(known_directories)}};
}

}  // namespace snowflk::node
