#include "sim/story/entries.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "sim/base/releases.hpp"
#include "sim/base/text/command_text.hpp"
#include "sim/world/nodes/sim_node.hpp"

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
  return phrase_payload(actor.source->options().type, actor.source->command_at(*actor.disk, index));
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
