#include "sim/base/text/raft_text.hpp"

#include <functional>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace snowflk::sim {

std::string text_of(const raft::Configuration& members) {
  const auto list = [&](auto predicate) {
    std::string text;
    for (const raft::Member& member : members.members()) {
      if (std::invoke(predicate, member)) text += " n" + std::to_string(member.id.value);
    }
    return text;
  };
  const std::string learners = list([](const raft::Member& it) { return !it.votes(); });
  return "voters" + list(&raft::Member::is_voter) +
         (members.is_joint() ? " (joint with" + list(&raft::Member::is_outgoing) + ")" : "") +
         (learners.empty() ? "" : ", learners" + learners);
}

std::optional<raft::Configuration> parse_configuration(std::string_view text, u32 nodes) {
  const std::size_t learners = std::min(text.find(", learners"), text.size());
  const std::size_t joint = std::min(text.find(" (joint with"), learners);
  std::vector<raft::Member> members;
  for (u32 id = 1; id <= nodes; ++id) {
    const std::string name = " n" + std::to_string(id);
    if (!text.contains(name)) continue;
    members.push_back({.id = {id},
                       .is_voter = text.substr(0, joint).contains(name),
                       .is_outgoing = text.substr(joint, learners - joint).contains(name)});
  }
  auto parsed = raft::Configuration::of(std::move(members), NodeId{nodes});
  return parsed && text_of(*parsed) == text ? parsed : std::nullopt;
}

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
