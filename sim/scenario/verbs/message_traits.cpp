// Message filters beyond type and link: term, last entry, presence of entries, and success.
#include <variant>

#include <fmt/format.h>

#include "core/base/describe.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

struct FilterFields {
  std::optional<u64> term;
  std::optional<u64> last_entry;
  std::optional<bool> entries;
  std::optional<bool> granted;
};

FilterFields filter_fields_of(const wire::AppendEntriesView& m) {
  return {.term = m.message.term.value,
          .last_entry = m.message.prev_log_index.value + m.size(),
          .entries = m.size() > 0,
          .granted = {}};
}

FilterFields filter_fields_of(const raft::AppendEntriesReply& m) {
  FilterFields fields{.term = m.term.value, .last_entry = {}, .entries = {}, .granted = m.success};
  if (m.success) fields.last_entry = m.match_index.value;
  return fields;
}

template <class M>
FilterFields filter_fields_of(const M& m) {
  FilterFields fields;
  if constexpr (requires { m.term.value; }) fields.term = m.term.value;
  if constexpr (requires { m.last_log_index; }) fields.last_entry = m.last_log_index.value;
  if constexpr (requires { m.vote_granted; }) fields.granted = m.vote_granted;
  return fields;
}

/// The scenario keys of the message filters.
constexpr std::string_view kMessageFilterKeys[] = {"term", "last_entry", "entries", "granted"};

/// Returns true if the filter `key` applies to messages of type `message_type`. "any" stands for
/// all types.
bool supports_filter(std::string_view message_type, std::string_view key) {
  if (message_type == "any") return true;
  bool supported = false;
  for (const wire::FrameKind kind : wire::kFrameKinds) {
    if (name_of(kind) != message_type) continue;
    wire::visit_frame_kind(kind, [&]<class T>(std::type_identity<T>) {
      constexpr bool kIsAppend = std::is_same_v<T, wire::AppendEntriesView>;
      constexpr bool kIsAppendReply = std::is_same_v<T, raft::AppendEntriesReply>;
      if (key == "term") supported = kIsAppend || requires(T m) { m.term.value; };
      if (key == "last_entry") {
        supported = kIsAppend || kIsAppendReply || requires(T m) { m.last_log_index; };
      }
      if (key == "entries") supported = kIsAppend;
      if (key == "granted") supported = kIsAppendReply || requires(T m) { m.vote_granted; };
    });
  }
  return supported;
}

/// Whether `filter` is set and `found` does not match it.
template <class T>
bool filter_rejects(const std::optional<T>& filter, const std::optional<T>& found) {
  return filter && filter != found;
}

}  // namespace

bool matches_message_filters(Bytes frame, const MessageArgs& filter) {
  if (!filter.term && !filter.last_entry && !filter.entries && !filter.granted) return true;
  if (!wire::frame_kind(frame)) return false;  // a message type from a newer version
  const auto decoded =
      wire::decode(peek_cluster(frame), frame, wire::frame_protocol_version(frame).value_or(0));
  if (!decoded) return false;
  const FilterFields found =
      std::visit([](const auto& message) { return filter_fields_of(message); }, decoded->body);
  return !filter_rejects(filter.term, found.term) &&
         !filter_rejects(filter.last_entry, found.last_entry) &&
         !filter_rejects(filter.entries, found.entries) &&
         !filter_rejects(filter.granted, found.granted);
}

std::optional<ParseError> validate_message_filters(const StepParseContext& parse_context) {
  // A user-defined message may share its name with a built-in one, so skip the check. For such
  // nodes, unsupported_step() rejects the filter keys later.
  if (!parse_context.names.custom_message_names.empty()) return std::nullopt;
  const auto& filter = parse_context.step.args<MessageArgs>();
  for (const std::string_view key : kMessageFilterKeys) {
    if (!parse_context.has(key) || supports_filter(filter.type, key)) continue;
    return parse_context.error(
        key, fmt::format("{} messages cannot be filtered by \"{}\"", filter.type, key));
  }
  return std::nullopt;
}

std::string describe_message_filters(const MessageArgs& filter) {
  std::string phrase;
  if (filter.term) phrase += fmt::format(" of term {}", *filter.term);
  if (filter.last_entry) phrase += fmt::format(" up to entry {}", *filter.last_entry);
  if (filter.entries) phrase += *filter.entries ? " with entries" : " without entries";
  if (filter.granted) {
    phrase += *filter.granted ? " that accepts the request" : " that rejects the request";
  }
  return phrase;
}

}  // namespace snowflk::sim::scenario
