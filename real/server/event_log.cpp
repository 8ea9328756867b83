#include "real/server/event_log.hpp"

#include "core/trace/text.hpp"
#include "real/os/log.hpp"

namespace snowflk::real {
namespace {

using Level = LogLevel;

Level level_of(const node::NodeEvent& event) {
  return std::visit(Overloaded{[](const node::Started&) { return Level::info; },
                               [](const node::Applied&) { return Level::trace; },
                               // Links logs the first skipped frame of a link.
                               [](const node::FrameRejected& e) {
                                 return wire::ends_stream(e.fault) ? Level::warn : Level::debug;
                               },
                               // The server logs a sentence about it.
                               [](const node::Refusing&) { return Level::debug; },
                               [](const node::Waiting&) { return Level::debug; },
                               [](const node::MemberRefused&) { return Level::debug; },
                               [](const node::NotKnown&) { return Level::debug; },
                               [](const node::MemberTooOld&) { return Level::debug; },
                               [](const node::StatesCompared&) { return Level::debug; },
                               [](const node::OlderCopy&) { return Level::error; },
                               [](const node::VersionBegun&) { return Level::info; },
                               [](const node::Restored&) { return Level::info; },
                               [](const node::SnapshotTaken&) { return Level::debug; },
                               [](const node::FilesMerged&) { return Level::debug; },
                               [](const node::CopyReceived&) { return Level::info; },
                               [](const node::SnapshotWanted&) { return Level::warn; },
                               [](const node::Repaired&) { return Level::warn; },
                               [](const node::SnapshotDamaged&) { return Level::error; },
                               [](const node::ValueLacked&) { return Level::error; },
                               [](const node::RoomChanged&) { return Level::warn; },
                               [](const node::InstallGivenUp&) { return Level::warn; },
                               [](const node::MemberLacksRoom&) { return Level::warn; },
                               [](const node::Removed&) { return Level::warn; },
                               [](const node::DataDropped&) { return Level::warn; },
                               [](const node::SnapshotReceived&) { return Level::info; }},
                    event);
}

Level level_of(const raft::Event& event) {
  return std::visit(Overloaded{[](const raft::BecameLeader&) { return Level::info; },
                               [](const raft::SteppedDown&) { return Level::info; },
                               [](const raft::LeaderFollowed&) { return Level::info; },
                               [](const raft::LogTruncated&) { return Level::info; },
                               [](const raft::ConfigurationUsed&) { return Level::info; },
                               [](const raft::TransferBegun&) { return Level::info; },
                               [](const raft::TransferGivenUp&) { return Level::info; },
                               [](const raft::MessageRefused&) { return Level::error; },
                               [](const raft::EntriesAppended&) { return Level::trace; },
                               [](const raft::CommitAdvanced&) { return Level::trace; },
                               [](const auto&) { return Level::debug; }},
                    event);
}

Level level_of(const bitcask::Event& event) {
  return std::visit(Overloaded{[](const bitcask::SegmentOpened&) { return Level::info; },
                               [](const bitcask::TornTailDropped&) { return Level::warn; },
                               [](const bitcask::FileMended&) { return Level::warn; },
                               [](const bitcask::RotFound&) { return Level::error; },
                               // It comes often while it lasts; the server logs it (refusals.hpp).
                               [](const bitcask::NoSpace&) { return Level::debug; },
                               [](const auto&) { return Level::trace; }},
                    event);
}

}  // namespace

void log_events(std::span<const node::Event> events) {
  for (const auto& event : events) {
    const Level level =
        std::visit([](const auto& of_module) { return level_of(of_module); }, event);
    if (logs(level)) log_line(level, trace::to_text(event));
  }
}

}  // namespace snowflk::real
