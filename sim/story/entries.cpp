#include "sim/story/entries.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/text/command_text.hpp"
#include "sim/world/nodes/sim_node.hpp"

namespace snowflk::sim::story {
namespace {

constexpr u64 kTermsShownMax = 24;  // longer rows of terms are run-length encoded
constexpr u64 kEntriesShown = 3;    // maximum entries described per range

std::string format_term_sequence(const raft::Log& log, LogIndex first, LogIndex last) {
  const bool is_long = last.value - first.value >= kTermsShownMax;
  std::vector<std::string> term_texts;
  for (LogIndex index = first; index <= last;) {
    const Term term = log.term_at(index);
    u64 count = 1;
    while (is_long && index + count <= last && log.term_at(index + count) == term) count += 1;
    term_texts.push_back(is_long ? fmt::format("{}x{}", term.value, count)
                                 : fmt::to_string(term.value));
    index = index + count;
  }
  return fmt::format("{}", fmt::join(term_texts, " "));
}

}  // namespace

std::string format_log_terms(const raft::Log& log) {
  if (log.last_index() < log.first_index()) return "empty";
  return format_term_sequence(log, log.first_index(), log.last_index());
}

std::string log_line(const RaftView& raft) {
  return fmt::format("log {} | commit {}", format_log_terms(*raft.log), raft.commit.value);
}

std::string format_entry_terms(const raft::Log& log, LogIndex first, LogIndex last) {
  // Terms never decrease along a log: if the first and the last are equal, all are.
  if (log.term_at(first) == log.term_at(last)) {
    return fmt::format("term {}", log.term_at(first).value);
  }
  return fmt::format("terms {}", format_term_sequence(log, first, last));
}

std::string describe_log_entry(const Actor& actor, LogIndex index) {
  SNOWFLK_ASSERT(actor.raft.has_value());
  const raft::EntryKind kind = actor.raft->log->entry(index).kind;
  if (kind == raft::EntryKind::no_op) return "no-op";
  if (kind == raft::EntryKind::configuration) return "configuration";
  if (const u16 version = raft::version_of(kind); version != 0) {
    return fmt::format("use protocol version {}", version);
  }
  return format_payload(actor.source->options().type, actor.source->command_at(*actor.disk, index));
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
