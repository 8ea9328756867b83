#include "sim/history/sessions.hpp"

#include <map>

#include "core/kv/command_table.hpp"
#include "core/machine/sessions.hpp"
#include "core/wire/number.hpp"

namespace snowflk::sim {
namespace {

constexpr u32 kCallWords = 3;  // prefix length: SNOWFLK.CALL, session id, sequence number

/// The outcome of a call, as far as this one attempt shows.
Outcome attempt_outcome(const History& history, const Operation& attempt) {
  if (attempt.outcome != Outcome::ok) {
    return attempt.outcome == Outcome::failed ? Outcome::failed : Outcome::unknown;
  }
  const std::string_view reply = history.reply(attempt);
  const auto is = [&](std::string_view error) {
    return reply == "-" + std::string{error} + "\r\n";
  };
  return is(machine::kNoSessionText) || is(machine::kOutdatedCallText) ? Outcome::failed
                                                                       : Outcome::ok;
}

Operation with_outcome(const Operation& attempt, Outcome outcome) {
  Operation end = attempt;
  end.outcome = outcome;
  if (outcome != Outcome::ok) end.reply_size = 0;
  if (outcome == Outcome::unknown) end.returned_event = kNoEvent;
  return end;
}

void merge(const History& history, std::span<const OperationId> attempts, MergedCalls& into) {
  std::optional<OperationId> answered;
  bool is_unknown = false;
  for (const OperationId id : attempts) {
    const Operation& attempt = history.operation(id);
    const Outcome result = attempt_outcome(history, attempt);
    is_unknown = is_unknown || result == Outcome::unknown;
    into.history.rewrite(id, 0, with_outcome(attempt, Outcome::failed));
    if (result != Outcome::ok) continue;
    const Operation& before = history.operation(answered.value_or(id));
    const bool both_are_known = before.reply_size != 0 && attempt.reply_size != 0;
    if (both_are_known && history.reply(before) != history.reply(attempt)) {
      into.differing = {answered.value_or(id), id};
    }
    if (attempt.returned_event <= before.returned_event) answered = id;
  }
  const Outcome outcome = answered ? Outcome::ok : is_unknown ? Outcome::unknown : Outcome::failed;
  const Operation& last = history.operation(answered.value_or(attempts.back()));
  into.history.rewrite(attempts.front(), kCallWords, with_outcome(last, outcome));
}

}  // namespace

std::optional<machine::SessionTag> tag_of(const History& history, const Operation& operation) {
  if (operation.word_count <= kCallWords) return std::nullopt;
  if (!kv::is_word(as_bytes(history.word(operation, 0)), "snowflk.call")) return std::nullopt;
  const auto session = wire::parse_integer(history.word(operation, 1));
  const auto sequence = wire::parse_integer(history.word(operation, 2));
  if (!session || !sequence) return std::nullopt;
  return machine::SessionTag{static_cast<u64>(*session), static_cast<u64>(*sequence)};
}

std::span<const std::string_view> without_session_prefix(std::span<const std::string_view> words) {
  const bool is_call = words.size() > kCallWords &&
                       kv::is_word(as_bytes(words[0]), "snowflk.call") &&
                       wire::parse_integer(words[1]) && wire::parse_integer(words[2]);
  return is_call ? words.subspan(kCallWords) : words;
}

std::optional<MergedCalls> merge_calls(const History& history) {
  return merge_calls(history, [](std::string_view name) {
    const kv::CommandSpec* spec = kv::command_table().find(as_bytes(name));
    return spec != nullptr && (spec->flags & kv::kReadOnly) != 0;
  });
}

std::optional<MergedCalls> merge_calls(const History& history,
                                       const std::function<bool(std::string_view)>& reads) {
  std::map<std::pair<u64, u64>, std::vector<OperationId>> calls;
  std::vector<OperationId> read;
  for (u32 at = 0; at < history.operations().size(); ++at) {
    const Operation& operation = history.operations()[at];
    const auto tag = tag_of(history, operation);
    if (!tag) continue;
    const bool is_read = reads(history.word(operation, kCallWords));
    (is_read ? read : calls[{tag->session, tag->sequence}]).push_back(OperationId{at});
  }
  if (calls.empty() && read.empty()) return std::nullopt;
  MergedCalls merged{.history = history, .differing = std::nullopt};
  for (const OperationId id : read) merged.history.rewrite(id, kCallWords, history.operation(id));
  for (const auto& [tag, attempts] : calls) merge(history, attempts, merged);
  return merged;
}

}  // namespace snowflk::sim
