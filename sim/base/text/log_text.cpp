#include "sim/base/text/log_text.hpp"

#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace snowflk::sim {
namespace {

constexpr u64 kTermsShownMax = 24;  // longer rows of terms are run-length encoded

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

std::string log_line(const raft::Log& log, LogIndex commit) {
  return fmt::format("log {} | commit {}", format_log_terms(log), commit.value);
}

std::string format_entry_terms(const raft::Log& log, LogIndex first, LogIndex last) {
  // Terms never decrease along a log: if the first and the last are equal, all are.
  if (log.term_at(first) == log.term_at(last)) {
    return fmt::format("term {}", log.term_at(first).value);
  }
  return fmt::format("terms {}", format_term_sequence(log, first, last));
}

}  // namespace snowflk::sim
