// The keywords that scenario files use as values.
#pragma once

#include <algorithm>
#include <array>
#include <span>
#include <string_view>

#include "core/wire/frame.hpp"
#include "sim/base/fault_kinds.hpp"

namespace snowflk::sim::scenario {

inline constexpr std::array<std::string_view, 9> kRoleWords{
    "follower", "pre_candidate", "candidate", "leader", "down",
    "paused",   "refusing",      "booting",   "waiting"};

inline constexpr std::array<std::string_view, 4> kOutcomeWords{"pending", "ok", "failed",
                                                               "unknown"};

/// Message type names. "any" matches all types; "unknown" matches types of a newer version.
inline constexpr auto kMessageTypeNames = [] {
  std::array<std::string_view, wire::kFrameKinds.size() + 2> words{"any"};
  std::ranges::transform(wire::kFrameKinds, words.begin() + 1,
                         [](wire::FrameKind kind) { return name_of(kind); });
  words.back() = "unknown";
  return words;
}();

inline constexpr std::array<std::string_view, 5> kManualEventKinds{"timers", "messages", "disks",
                                                                   "streams", "reads"};

inline constexpr std::array<std::string_view, 3> kConditionWords{"leader", "answered", "idle"};

/// Effects at which a node may be made to crash: "before sync", "after request_vote_reply".
std::span<const std::string_view> crash_trigger_names();

inline constexpr std::array<std::string_view, 4> kVerdictWords{"pass", "safety", "liveness",
                                                               "linearizability"};

/// The delivery order of buffered messages when a blocked link heals.
inline constexpr std::array<std::string_view, 3> kReleaseOrderNames{"random", "kept", "reversed"};

inline constexpr std::array<std::string_view, 3> kUnsyncedWords{"random", "lost", "kept"};

inline constexpr std::array<std::string_view, 6> kDiskOperationNames{
    "create", "write", "sync", "sync_directory", "rename", "unlink"};
/// The disk operations that can fail: the queued ones, and reads.
inline constexpr std::array<std::string_view, 7> kFailableOperationNames{
    "create", "write", "sync", "sync_directory", "rename", "unlink", "read"};

inline constexpr std::array<std::string_view, 2> kLaneWords{"log", "background"};

inline constexpr std::array<std::string_view, 3> kInFlightLaneWords{"none", "log", "background"};
inline constexpr std::array<std::string_view, 2> kDiskErrorNames{"no_space", "io"};
/// The names of PermanentFault, without `none`.
inline constexpr std::array<std::string_view, kPermanentFaultCount> kPermanentFaultNames{
    "down", "isolated", "deaf", "mute", "frozen", "disk_full", "disk_stalled"};

/// Frames between nodes of different versions, counted like events: a frame was accepted from a
/// newer or from an older node, or refused for its kind or for its version.
inline constexpr std::array<std::string_view, 4> kCrossVersionEvents{
    "newer_frame_taken", "older_frame_taken", "unknown_kind_refused", "version_refused"};

/// The names of all events of a node, and kCrossVersionEvents.
std::span<const std::string_view> countable_event_names();

}  // namespace snowflk::sim::scenario
