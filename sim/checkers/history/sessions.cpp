#include "sim/checkers/history/sessions.hpp"

#include <map>

#include "core/kv/command_table.hpp"
#include "core/machine/sessions.hpp"
#include "core/wire/number.hpp"

namespace snowflk::sim {
namespace {

constexpr u32 kSessionPrefixWords = 3;  // prefix length: SNOWFLK.CALL, session id, sequence number

/// The outcome of a call, as far as this one attempt shows.
Outcome attempt_outcome(const History& history, const Operation& attempt) {
  if (attempt.outcome != Outcome::ok) {
    return attempt.outcome == Outcome::failed ? Outcome::failed : Outcome::unknown;
  }
  const std::string_view reply = history.reply(attempt);
  const auto is_error = [&](std::string_view error) {
    return reply == "-" + std::string{error} + "\r\n";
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

std::optional<std::pair<OperationId, OperationId>> sessions_with_same_id(const History& history) {
  std::map<std::string_view, OperationId> opener_by_reply;
  for (u32 at = 0; at < history.operations().size(); ++at) {
    const Operation& operation = history.operations()[at];
    const auto has_word = [&](u32 index, std::string_view word) {
      return index < operation.word_count &&
             kv::equals_ignore_case(as_bytes(history.word(operation, index)), word);
    };
    if (operation.outcome != Outcome::ok || !has_word(0, "snowflk.session") ||
        !has_word(1, "open") || !history.reply(operation).starts_with(':')) {
      continue;
    }
    const auto [first, is_new] = opener_by_reply.emplace(history.reply(operation), OperationId{at});
    if (!is_new) return std::pair{first->second, OperationId{at}};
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
  return merge_calls(history, [](std::string_view name) {
    const kv::CommandSpec* spec = kv::command_table().find(as_bytes(name));
    return spec != nullptr && (spec->flags & kv::kReadOnly) != 0;
  });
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
