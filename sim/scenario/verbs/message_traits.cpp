#include "sim/scenario/verbs/message_traits.hpp"

#include <variant>

#include <fmt/format.h>

#include "core/base/describe.hpp"
#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim::scenario {
namespace {

struct Traits {
  std::optional<u64> term;
  std::optional<u64> last_entry;
  std::optional<bool> entries;
  std::optional<bool> granted;
};

Traits traits_of(const wire::AppendEntriesView& m) {
  return {.term = m.message.term.value,
          .last_entry = m.message.prev_log_index.value + m.size(),
          .entries = m.size() > 0,
          .granted = {}};
}

Traits traits_of(const raft::AppendEntriesReply& m) {
  Traits traits{.term = m.term.value, .last_entry = {}, .entries = {}, .granted = m.success};
  if (m.success) traits.last_entry = m.match_index.value;
  return traits;
}

template <class M>
Traits traits_of(const M& m) {
  Traits traits;
  if constexpr (requires { m.term.value; }) traits.term = m.term.value;
  if constexpr (requires { m.last_log_index; }) traits.last_entry = m.last_log_index.value;
  if constexpr (requires { m.vote_granted; }) traits.granted = m.vote_granted;
  return traits;
}

/// The scenario keys of the message filters.
constexpr std::string_view kTraitKeys[] = {"term", "last_entry", "entries", "granted"};

/// Returns true if the filter `key` applies to messages of type `word`. "any" stands for all types.
bool may_have(std::string_view word, std::string_view key) {
  if (word == "any") return true;
  bool may = false;
  for (const wire::FrameKind kind : wire::kFrameKinds) {
    if (name_of(kind) != word) continue;
    wire::visit_kind(kind, [&]<class T>(std::type_identity<T>) {
      constexpr bool kAppends = std::is_same_v<T, wire::AppendEntriesView>;
      constexpr bool kAppended = std::is_same_v<T, raft::AppendEntriesReply>;
      if (key == "term") may = kAppends || requires(T m) { m.term.value; };
      if (key == "last_entry") may = kAppends || kAppended || requires(T m) { m.last_log_index; };
      if (key == "entries") may = kAppends;
      if (key == "granted") may = kAppended || requires(T m) { m.vote_granted; };
    });
  }
  return may;
}

/// Whether the filter `wanted` is set and `found` does not match it.
template <class T>
bool differs(const std::optional<T>& wanted, const std::optional<T>& found) {
  return wanted && wanted != found;
}

}  // namespace

bool has_traits(Bytes frame, const MessageArgs& wanted) {
  if (!wanted.term && !wanted.last_entry && !wanted.entries && !wanted.granted) return true;
  if (!wire::frame_kind(frame)) return false;  // a message type from a newer version
  const auto read = wire::decode(peek_cluster(frame), frame, wire::frame_minor(frame).value_or(0));
  if (!read) return false;
  const Traits found =
      std::visit([](const auto& message) { return traits_of(message); }, read->body);
  return !differs(wanted.term, found.term) && !differs(wanted.last_entry, found.last_entry) &&
         !differs(wanted.entries, found.entries) && !differs(wanted.granted, found.granted);
}

std::optional<ParseError> validate_traits(const StepText& text) {
  // Depends on the kind of node: a user's message may share its name with one of ours. Its
  // system rejects these keys later, in unsupported_step().
  if (!text.names.own_messages.empty()) return std::nullopt;
  const auto& wanted = text.step.args<MessageArgs>();
  for (const std::string_view key : kTraitKeys) {
    if (!text.has(key) || may_have(wanted.type, key)) continue;
    return text.error(key, fmt::format("no {} has \"{}\"", wanted.type, key));
  }
  return std::nullopt;
}

std::string phrase_traits(const MessageArgs& wanted) {
  std::string phrase;
  if (wanted.term) phrase += fmt::format(" of term {}", *wanted.term);
  if (wanted.last_entry) phrase += fmt::format(" up to entry {}", *wanted.last_entry);
  if (wanted.entries) phrase += *wanted.entries ? " with entries" : " without entries";
  if (wanted.granted) phrase += *wanted.granted ? " that says yes" : " that says no";
  return phrase;
}

}  // namespace snowflk::sim::scenario
