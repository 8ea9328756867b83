#include "core/node/membership/directory_table.hpp"

#include <algorithm>

namespace snowflk::node {

std::optional<DirectoryTable> DirectoryTable::of(LogIndex as_of,
                                                 const std::vector<NodeId>& founders, Bytes ids) {
  if (ids.size() != founders.size() * sizeof(u64)) return std::nullopt;
  DirectoryTable table{.as_of = as_of};
  for (const NodeId founder : founders) {
    const u64 id = trace::loaded<u64>(ids.data() + table.rows.size() * sizeof(u64));
    table.rows.push_back({.member = founder, .id = id});
  }
  return table;
}

void DirectoryTable::encode_ids(std::vector<std::byte>& ids) const {
  ids.resize(rows.size() * sizeof(u64));
  std::byte* at = ids.data();
  for (const bitcask::KnownDirectory& row : rows) at = trace::store(at, row.id);
}

const bitcask::KnownDirectory* DirectoryTable::find(NodeId member) const {
  const auto found = std::ranges::find(rows, member, &bitcask::KnownDirectory::member);
  return found == rows.end() ? nullptr : &*found;
}

u64 DirectoryTable::id_of(NodeId member) const {
  const bitcask::KnownDirectory* row = find(member);
  return row == nullptr ? 0 : row->id;
}

std::optional<Introduced> Introduced::of(NodeId from, const wire::Directories& said) {
  auto rows = bitcask::decode_known(said.members);
  if (!rows) return std::nullopt;
  return Introduced{
      .from = from,
      .term = said.term,
      .own = said.own,
      .begun = said.begun,
      .early = said.early,
      .damaged = said.damaged,
      .restored = said.restored,
      .table = {.as_of = said.as_of, .as_of_term = said.as_of_term, .rows = *std::move(rows)}};
}

std::optional<Introduced> Introduced::of(NodeId from, const wire::Introduction& said,
                                         const std::vector<NodeId>& founders) {
  auto table = DirectoryTable::of(said.as_of, founders, said.ids);
  if (!table || table->find(from) == nullptr) return std::nullopt;
  const u64 own = table->id_of(from);
  return Introduced{.from = from,
                    .term = said.term,
                    .own = own,
                    .begun = said.begun,
                    .early = said.early,
                    .table = *std::move(table)};
}

}  // namespace snowflk::node
