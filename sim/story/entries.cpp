#include "sim/story/entries.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "sim/base/releases.hpp"
#include "sim/base/text/command_text.hpp"
#include "sim/protocol/protocol_node.hpp"

namespace snowflk::sim::story {
namespace {

constexpr u64 kRowShown = 24;     // entries, before terms are counted
constexpr u64 kEntriesShown = 3;  // of a range

std::string counted_row(const raft::Log& log, LogIndex first, LogIndex last) {
  std::string row;
  LogIndex index = first;
  while (index <= last) {
    const Term term = log.term_at(index);
    u64 count = 0;
    while (index <= last && log.term_at(index) == term) {
      count += 1;
      index = index.next();
    }
    row += fmt::format("{}{}x{}", row.empty() ? "" : " ", term.value, count);
  }
  return row;
}

std::string term_row(const raft::Log& log, LogIndex first, LogIndex last) {
  if (last.value - first.value >= kRowShown) return counted_row(log, first, last);
  std::string row;
  for (LogIndex index = first; index <= last; index = index.next()) {
    row += fmt::format("{}{}", row.empty() ? "" : " ", log.term_at(index).value);
  }
  return row;
}

/// From memory, which has all that is not durable yet, or else from disk.
std::vector<std::byte> payload_of(const Actor& actor, LogIndex index) {
  const bitcask::Store& store = actor.state->store();
  if (const auto payload = store.payload(index)) return {payload->begin(), payload->end()};
  const u32 size = actor.raft->log->entry(index).size;
  const bitcask::RecordLocation location = store.record_location(index, 0, size);
  std::vector<std::byte> bytes(size);
  bytes.resize(actor.disk->peek(bitcask::data_file(location.segment), location.offset, bytes));
  bitcask::mask_payload(bytes, location.segment, location.offset);
  return bytes;
}

}  // namespace

std::string log_row(const raft::Log& log) {
  if (log.last_index() < log.first_index()) return "empty";
  return term_row(log, log.first_index(), log.last_index());
}

std::string log_line(const RaftView& raft) {
  return fmt::format("log {} | commit {}", log_row(*raft.log), raft.commit.value);
}

std::string phrase_terms(const raft::Log& log, LogIndex first, LogIndex last) {
  // Terms never decrease along a log: if the first and the last are equal, all are.
  if (log.term_at(first) == log.term_at(last)) {
    return fmt::format("term {}", log.term_at(first).value);
  }
  return fmt::format("terms {}", term_row(log, first, last));
}

std::string phrase_entry(const Actor& actor, LogIndex index) {
  SNOWFLK_ASSERT(actor.raft.has_value());
  const raft::EntryKind kind = actor.raft->log->entry(index).kind;
  if (kind == raft::EntryKind::no_op) return "no-op";
  if (kind == raft::EntryKind::configuration) return "configuration";
  if (const u16 version = raft::version_of(kind); version != 0) {
    return fmt::format("use {}", release_text(version));
  }
  if (actor.protocol != nullptr) {
    return phrase_payload(&kv::key_value_type(), actor.protocol->command(index));
  }
  return phrase_payload(actor.state->options().type, payload_of(actor, index));
}

std::string phrase_entries(const Actor& actor, LogIndex first, LogIndex last) {
  if (first == last) return fmt::format("entry {}: {}", first.value, phrase_entry(actor, first));
  std::string text = fmt::format("entries {} to {}: ", first.value, last.value);
  const u64 count = last.value - first.value + 1;
  for (LogIndex index = first; index <= last; index = index.next()) {
    const bool shown =
        count <= kEntriesShown || index.value - first.value + 1 < kEntriesShown || index == last;
    if (!shown) continue;
    if (index == last && count > kEntriesShown) {
      text += " … ";
    } else if (index != first) {
      text += ", ";
    }
    text += phrase_entry(actor, index);
  }
  return text;
}

}  // namespace snowflk::sim::story
