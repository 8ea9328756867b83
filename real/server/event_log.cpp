#include "real/server/event_log.hpp"

#include "core/trace/text.hpp"
#include "real/os/log.hpp"

namespace snowflk::real {
namespace {

using Level = LogLevel;

template <class Event, Level Value>
struct LevelOf {
  Level operator()(const Event& /*event*/) const { return Value; }
};

/// A visitor that returns `Value` for each of `Events`.
template <Level Value, class... Events>
using EventsAtLogLevel = Overloaded<LevelOf<Events, Value>...>;

Level level_of(const node::NodeEvent& event) {
  constexpr Overloaded kLevels{
      EventsAtLogLevel<Level::trace, node::Applied>{},
      // The server logs its own message for most of these.
      EventsAtLogLevel<Level::debug, node::WithdrewFromRaft, node::AwaitingAdmission,
                       node::MemberRefused, node::DirectoryRejected, node::MemberTooOld,
                       node::StatesCompared, node::SnapshotTaken, node::FilesMerged>{},
      EventsAtLogLevel<Level::info, node::Started, node::VersionActivated, node::Restored,
                       node::RepairDataReceived, node::SnapshotReceived>{},
      EventsAtLogLevel<Level::warn, node::RebuildSnapshotRequested, node::Repaired,
                       node::DiskFullChanged, node::SnapshotSendAborted, node::MemberOutOfSpace,
                       node::Removed, node::DataDropped, node::ValueRestored,
                       node::ClockLeadRecorded>{},
      EventsAtLogLevel<Level::error, node::RollbackDetected, node::SnapshotDamaged,
                       node::CorruptValueSkipped>{},
      // Skipped frames are only `debug` here, because `Links` logs the first one per connection.
      [](const node::FrameRejected& e) {
        return wire::must_close_stream(e.fault) ? Level::warn : Level::debug;
      }};
  return std::visit(kLevels, event);
}

Level level_of(const raft::Event& event) {
  constexpr Overloaded kLevels{
      EventsAtLogLevel<Level::trace, raft::EntriesAppended, raft::CommitAdvanced>{},
      EventsAtLogLevel<Level::info, raft::BecameLeader, raft::SteppedDown, raft::LeaderFollowed,
                       raft::LogTruncated, raft::ConfigurationUsed, raft::TransferBegun,
                       raft::TransferGivenUp>{},
      EventsAtLogLevel<Level::error, raft::MessageRefused>{},
      [](const auto&) { return Level::debug; }};
  return std::visit(kLevels, event);
}

Level level_of(const bitcask::Event& event) {
  return std::visit(Overloaded{[](const bitcask::SegmentOpened&) { return Level::info; },
                               [](const bitcask::TornTailDropped&) { return Level::warn; },
                               [](const bitcask::FileRepaired&) { return Level::warn; },
                               [](const bitcask::CorruptionFound&) { return Level::error; },
                               // Frequent while the disk is full. The server logs it with a rate
                               // limit.
                               [](const bitcask::NoSpace&) { return Level::debug; },
                               [](const auto&) { return Level::trace; }},
                    event);
}

}  // namespace

void log_events(std::span<const node::Event> events) {
  for (const auto& event : events) {
    const Level level =
        std::visit([](const auto& module_event) { return level_of(module_event); }, event);
    if (should_log_level(level)) log_line(level, trace::to_text(event));
  }
}

}  // namespace snowflk::real
