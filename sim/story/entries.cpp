#include "sim/story/entries.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/world/nodes/node_description.hpp"

namespace snowflk::sim::story {
namespace {

constexpr u64 kEntriesShown = 3;  // maximum entries described per range

}  // namespace

std::string describe_log_entry(const Actor& actor, LogIndex index) {
  SNOWFLK_ASSERT(actor.raft.has_value());
  const raft::EntryKind kind = actor.raft->log->entry(index).kind;
  if (kind == raft::EntryKind::no_op) return "no-op";
  if (kind == raft::EntryKind::configuration) return "configuration";
  if (const u16 version = raft::version_of(kind); version != 0) {
    return fmt::format("use protocol version {}", version);
  }
  return actor.source->describe_command(*actor.disk, index);
}

std::string describe_log_entries(const Actor& actor, LogIndex first, LogIndex last) {
  if (first == last) {
    return fmt::format("entry {}: {}", first.value, describe_log_entry(actor, first));
  }
  std::string text = fmt::format("entries {} to {}: ", first.value, last.value);
  const u64 count = last.value - first.value + 1;
  for (u64 at = 0; at + 1 < std::min(count, kEntriesShown); ++at) {
    text += (at == 0 ? "" : ", ") + describe_log_entry(actor, first + at);
  }
  if (count == 0) return text;
  return text + (count > kEntriesShown ? " … " : ", ") + describe_log_entry(actor, last);
}

}  // namespace snowflk::sim::story
