#include "sim/checkers/history/sessions.hpp"

#include <map>

#include "core/kv/command_table.hpp"
#include "core/machine/sessions.hpp"
#include "core/wire/number.hpp"

namespace snowflk::sim {
namespace {

constexpr u32 kSessionPrefixWords = 3;  // prefix length: SNOWFLK.CALL, session id, sequence number

bool is_read_command(std::string_view name) {
  const kv::CommandSpec* spec = kv::command_table().find(as_bytes(name));
  return spec != nullptr && (spec->flags & kv::kReadOnly) != 0;
}

bool is_session_command(const History& history, const Operation& operation, std::string_view verb) {
  return operation.word_count >= 2 &&
         kv::equals_ignore_case(as_bytes(history.word(operation, 0)), "snowflk.session") &&
         kv::equals_ignore_case(as_bytes(history.word(operation, 1)), verb);
}

/// The outcome of a call, as far as this one attempt shows.
Outcome attempt_outcome(const History& history, const Operation& attempt) {
  if (attempt.outcome != Outcome::ok) {
    return attempt.outcome == Outcome::failed ? Outcome::failed : Outcome::unknown;
  }
  const std::string_view reply = history.reply(attempt);
  const auto is_error = [&](std::string_view error) {
    return reply.starts_with("-" + std::string{error.substr(0, error.find(' '))});  // by its code
  };
  return is_error(machine::kNoSessionText) || is_error(machine::kOutdatedCallText) ? Outcome::failed
                                                                                   : Outcome::ok;
}

Operation with_outcome(const Operation& attempt, Outcome outcome) {
  Operation completed_attempt = attempt;
  completed_attempt.outcome = outcome;
  if (outcome != Outcome::ok) completed_attempt.reply_size = 0;
  if (outcome == Outcome::unknown) completed_attempt.returned_event = kNoEvent;
  return completed_attempt;
}

void merge_attempts(const History& history, std::span<const OperationId> attempts,
                    MergedCalls& merged_calls) {
  std::optional<OperationId> first_answered;
  bool is_unknown = false;
  for (const OperationId id : attempts) {
    const Operation& attempt = history.operation(id);
    const Outcome result = attempt_outcome(history, attempt);
    is_unknown = is_unknown || result == Outcome::unknown;
    merged_calls.history.rewrite(id, 0, with_outcome(attempt, Outcome::failed));
    if (result != Outcome::ok) continue;
    const Operation& earliest_answered = history.operation(first_answered.value_or(id));
    const bool both_have_replies = earliest_answered.reply_size != 0 && attempt.reply_size != 0;
    if (both_have_replies && history.reply(earliest_answered) != history.reply(attempt)) {
      merged_calls.conflicting_attempts = {first_answered.value_or(id), id};
    }
    if (attempt.returned_event <= earliest_answered.returned_event) first_answered = id;
  }
  const Outcome outcome = first_answered ? Outcome::ok
                          : is_unknown   ? Outcome::unknown
                                         : Outcome::failed;
  const Operation& last = history.operation(first_answered.value_or(attempts.back()));
  merged_calls.history.rewrite(attempts.front(), kSessionPrefixWords, with_outcome(last, outcome));
}

}  // namespace

std::optional<machine::SessionTag> tag_of(const History& history, const Operation& operation) {
  if (operation.word_count <= kSessionPrefixWords) return std::nullopt;
  if (!kv::equals_ignore_case(as_bytes(history.word(operation, 0)), "snowflk.call")) {
    return std::nullopt;
  }
  const auto session = wire::parse_integer(history.word(operation, 1));
  const auto sequence = wire::parse_integer(history.word(operation, 2));
  if (!session || !sequence) return std::nullopt;
  return machine::SessionTag{static_cast<u64>(*session), static_cast<u64>(*sequence)};
}

std::optional<SessionMisuse> find_session_misuse(const History& history) {
  using BySession = std::map<i64, OperationId>;
  BySession opened;
  BySession closed;
  for (u32 at = 0; at < history.operations().size(); ++at) {
    const OperationId id{at};
    const Operation& operation = history.operation(id);
    if (operation.outcome != Outcome::ok || operation.reply_size == 0) continue;
    const std::string_view reply = history.reply(operation);
    if (reply.starts_with('-')) continue;
    const auto follows = [&](const BySession& earlier, i64 session) {
      return earlier.contains(session) &&
             history.operation(earlier.at(session)).returned_event < operation.invoked_event;
    };
    if (is_session_command(history, operation, "open") && reply.starts_with(':')) {
      const auto session = wire::parse_integer(reply.substr(1, reply.find('\r') - 1));
      const auto [first, is_new] = opened.emplace(session.value_or(0), id);
      if (!is_new) return SessionMisuse{first->second, id, "gets a session id again"};
    }
    if (is_session_command(history, operation, "close") && operation.word_count == 3) {
      const i64 session = wire::parse_integer(history.word(operation, 2)).value_or(0);
      if (follows(opened, session)) closed.emplace(session, id);
    }
    const auto tag = tag_of(history, operation);
    if (!tag || is_read_command(history.word(operation, kSessionPrefixWords))) continue;
    if (const auto session = static_cast<i64>(tag->session); follows(closed, session)) {
      return SessionMisuse{closed.at(session), id, "writes in a closed session"};
    }
  }
  return std::nullopt;
}

std::span<const std::string_view> without_session_prefix(std::span<const std::string_view> words) {
  const bool is_call = words.size() > kSessionPrefixWords &&
                       kv::equals_ignore_case(as_bytes(words[0]), "snowflk.call") &&
                       wire::parse_integer(words[1]) && wire::parse_integer(words[2]);
  return is_call ? words.subspan(kSessionPrefixWords) : words;
}

std::optional<MergedCalls> merge_calls(const History& history) {
  return merge_calls(history, is_read_command);
}

std::optional<MergedCalls> merge_calls(const History& history,
                                       const std::function<bool(std::string_view)>& is_read_only) {
  std::map<std::pair<u64, u64>, std::vector<OperationId>> calls;
  std::vector<OperationId> read_calls;
  for (u32 at = 0; at < history.operations().size(); ++at) {
    const Operation& operation = history.operations()[at];
    const auto tag = tag_of(history, operation);
    if (!tag) continue;
    const bool is_read = is_read_only(history.word(operation, kSessionPrefixWords));
    (is_read ? read_calls : calls[{tag->session, tag->sequence}]).push_back(OperationId{at});
  }
  if (calls.empty() && read_calls.empty()) return std::nullopt;
  MergedCalls merged{.history = history, .conflicting_attempts = std::nullopt};
  for (const OperationId id : read_calls) {
    merged.history.rewrite(id, kSessionPrefixWords, history.operation(id));
  }
  for (const auto& [tag, attempts] : calls) merge_attempts(history, attempts, merged);
  return merged;
}

}  // namespace snowflk::sim
