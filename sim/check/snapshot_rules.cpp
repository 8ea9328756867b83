#include "sim/check/snapshot_rules.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/node/node.hpp"
#include "sim/check/frames_seen.hpp"

namespace snowflk::sim {
namespace {

/// As docs/STORAGE.md promises.
constexpr std::size_t kSealedForRepairs = 3;

Violation broken_rule(const StepView& view, const char* property, ViolationKind kind,
                      std::string_view what) {
  return {
      .property = property,
      .kind = kind,
      .sentence = fmt::format("node {} {} (seen at {})", view.node.value, what, text_of(view.at))};
}

template <class T>
std::optional<T> message_if(Bytes frame) {
  const bool is_it = peek_kind(frame) == static_cast<wire::FrameKind>(T::kFrameKind);
  return is_it ? message_in<T>(frame) : std::nullopt;
}

Finding judge_answer(const StepView& view, Bytes frame) {
  if (const auto reply = message_if<wire::InstallSnapshotReply>(frame);
      reply && !reply->installed) {
    const auto part = message_if<wire::InstallSnapshot>(view.heard);
    const bool answers =
        part && part->term == view.term && part->last_included_index == reply->last_included_index;
    if (answers && view.log->contains(part->last_included_index, part->last_included_term)) {
      return broken_rule(view, "install_keeps_log", ViolationKind::safety,
                         "asks for more of a snapshot whose last entry it has");
    }
  }
  if (const auto reply = message_if<wire::RebuildReply>(frame)) {
    const auto request = message_if<wire::Rebuild>(view.heard);
    if (request && request->last_term > reply->last_log_term) {
      return broken_rule(view, "rebuilt_up_to_date", ViolationKind::safety,
                         "offers its log to a damaged node of a later term");
    }
  }
  return std::nullopt;
}

}  // namespace

Finding SnapshotRules::observe(const StepView& view) {
  if (view.state == nullptr || !view.state->options().compacts) return std::nullopt;
  const node::Node& node = *view.state;
  if (node.raft() == nullptr) return std::nullopt;
  for (const node::Send& send : view.sends) {
    if (Finding finding = judge_answer(view, send.frame)) return finding;
  }
  if (nodes_.size() < view.node.value) nodes_.resize(view.node.value);
  SinceStart& since = nodes_[view.node.value - 1];
  Finding finding = after_events(view, since);
  if (!node.raft()->leader().nobody() || node.is_full() || node.was_told_to_merge()) {
    since.may_drop = true;
  }
  return finding;
}

Finding SnapshotRules::after_events(const StepView& view, SinceStart& since) {
  const bitcask::Store& store = view.state->store();
  const node::Options& options = view.state->options();
  bool taken = false;
  for_each_event(view,
                 Overloaded{[&](const node::Started&) { since = {.floor = store.floor()}; },
                            [&](const node::SnapshotTaken&) { taken = true; }, [](const auto&) {}});
  if (!taken) return std::nullopt;
  const auto in_log = std::ranges::count_if(
      store.manifest().segments, [](const auto& row) { return !row.compacted && !row.doomed; });
  if (store.sealed_segments() >= static_cast<std::size_t>(in_log)) {
    return broken_rule(view, "log_as_listed", ViolationKind::liveness,
                       "counts more segments in its log than its manifest lists");
  }
  const bool must_keep = options.repairs && options.voters.size() > 1 && !since.may_drop;
  if (must_keep && store.floor() > since.floor && store.sealed_segments() < kSealedForRepairs) {
    return broken_rule(view, "log_kept_for_repairs", ViolationKind::liveness,
                       "has dropped entries before it knew a leader");
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
