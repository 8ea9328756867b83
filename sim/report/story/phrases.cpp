#include "sim/report/story/phrases.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "core/machine/reply.hpp"
#include "core/trace/text.hpp"
#include "sim/base/step_view.hpp"
#include "sim/base/text/command_text.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/base/text/raft_text.hpp"
#include "sim/engine/nodes/sim_node.hpp"
#include "sim/report/story/actor.hpp"

namespace snowflk::sim::story {
namespace {

std::string_view why(raft::StepDownReason reason) {
  switch (reason) {
    case raft::StepDownReason::newer_term: return "there is a newer term";
    case raft::StepDownReason::lost_quorum: return "it lost its quorum";
    case raft::StepDownReason::stopping: return "it is shutting down";
    case raft::StepDownReason::disk_full: return "its disk is full";
    case raft::StepDownReason::disk_stalled: return "its disk stalls";
    case raft::StepDownReason::removed: return "it is no longer a member";
  }
  return "?";
}

std::string_view why(raft::Contradiction contradiction) {
  switch (contradiction) {
    case raft::Contradiction::second_leader_of_a_term: return "another node leads that term";
    case raft::Contradiction::lacks_a_committed_entry: return "it lacks a committed entry";
    case raft::Contradiction::answers_what_was_not_asked:
      return "it answers a request that was never sent";
    case raft::Contradiction::leaps_in_terms: return "its term is too far ahead";
  }
  return "?";
}

std::string_view why(node::SnapshotAbortReason reason) {
  switch (reason) {
    case node::SnapshotAbortReason::silent: return "that node does not answer";
    case node::SnapshotAbortReason::too_slow: return "that node is too slow";
    case node::SnapshotAbortReason::own_room: return "it needs to free its own disk space";
    case node::SnapshotAbortReason::no_room: return "that node is out of disk space";
  }
  return "?";
}

std::string why(wire::FrameFault fault) {
  if (fault == wire::FrameFault::kind) return "its message type is unknown";
  if (fault == wire::FrameFault::entry) return "an entry in it needs a newer version";
  if (fault == wire::FrameFault::version) {
    return "the two nodes' protocol versions are incompatible";
  }
  return fmt::format("bad {}", name_of(fault));
}

/// A step may adopt two configurations. Members are listed only for the later one, because the node
/// no longer holds the earlier one.
std::string describe_configuration_change(const Actor& actor, const raft::ConfigurationUsed& used) {
  const std::string configuration_name =
      used.index == LogIndex{} ? "its initial configuration again"
                               : fmt::format("the configuration of entry {}", used.index.value);
  const raft::Raft* raft = actor.core;
  if (raft == nullptr || raft->configuration_index() != used.index) {
    return "uses " + configuration_name;
  }
  return fmt::format("uses {}: {}", configuration_name, text_of(raft->configuration()));
}

std::string describe_raft_event(const raft::Event& event, const Actor& actor,
                                std::span<const node::Event> step) {
  const auto custom_text =
      actor.source != nullptr ? actor.source->describe_event(event) : std::nullopt;
  if (custom_text) return *custom_text;
  const NodeId self = actor.node;
  return std::visit<std::string>(
      Overloaded{
          [](const raft::PreVoteStarted& e) {
            return fmt::format("times out: starts a pre-vote for term {}", e.term.value);
          },
          [](const raft::ElectionStarted& e) {
            return fmt::format("starts an election in term {}, votes for itself", e.term.value);
          },
          [&](const raft::VoteGranted& e) {
            if (e.candidate == self) return std::string{};
            return fmt::format("votes for {} in term {}", n(e.candidate), e.term.value);
          },
          [](const raft::BecameLeader& e) {
            return fmt::format("is elected: leads term {}", e.term.value);
          },
          [](const raft::SteppedDown& e) {
            return fmt::format("steps down as leader of term {}: {}", e.term.value, why(e.reason));
          },
          [&](const raft::TermAdopted& e) {
            // Omit this if a line about a vote or a new leader already gives the term.
            if (has_event<raft::VoteGranted>(step)) return std::string{};
            if (has_event<raft::LeaderFollowed>(step)) return std::string{};
            return fmt::format("learns of term {} from {}", e.term.value, n(e.from));
          },
          [&](const raft::LeaderFollowed& e) {
            if (e.leader == self || e.leader.nobody()) return std::string{};
            return fmt::format("follows {}, the leader of term {}", n(e.leader), e.term.value);
          },
          [&](const raft::EntriesAppended& e) {
            const LogIndex last{e.first.value + e.count - 1};
            if (!actor.raft) {  // The node stopped in this step, so its log is unavailable.
              return fmt::format("appends entries up to {}", last.value);
            }
            return fmt::format("appends {} ({})", describe_log_entries(actor, e.first, last),
                               format_entry_terms(*actor.raft->log, e.first, last));
          },
          [](const raft::LogTruncated& e) {
            return fmt::format("truncates its log from entry {}: it conflicts with the leader's",
                               e.from.value);
          },
          [](const raft::CommitAdvanced&) { return ""; },  // see Story::observe_commit()
          [&](const raft::ConfigurationUsed& e) { return describe_configuration_change(actor, e); },
          [](const raft::TransferBegun& e) {
            return fmt::format("starts a leadership transfer to {}, and pauses writes", n(e.to));
          },
          [](const raft::TransferGivenUp& e) {
            return fmt::format("aborts the leadership transfer to {}", n(e.to));
          },
          [](const raft::MessageRefused& e) {
            return fmt::format("refuses a message from {}: {}", n(e.from), why(e.contradiction));
          },
      },
      event);
}

std::string describe_tampering(const NodeTampered& e) {
  if (e.how == Tampering::copy) return "its data directory is copied";
  if (e.how == Tampering::diverge) return "its state is silently corrupted";
  return "is killed, and its data directory is rolled back to an older copy";
}

auto storage_event_formatters() {
  return Overloaded{
      [](const node::Restored& e) {
        return fmt::format("restores a snapshot up to entry {}", e.index.value);
      },
      [](const node::SnapshotTaken& e) {
        return fmt::format("has a snapshot up to entry {}; its log begins at {}", e.index.value,
                           e.floor.next().value);
      },
      [](const node::FilesMerged& e) { return fmt::format("has merged {} data files", e.files); },
      [](const node::RepairDataReceived& e) {
        const std::string what =
            e.index == LogIndex{} ? "a damaged value" : fmt::format("entry {}", e.index.value);
        return fmt::format("gets a copy of {} from {}", what, n(e.from));
      },
      [](const node::RebuildSnapshotRequested&) {
        return "cannot repair the corruption in place, and asks the leader for a snapshot";
      },
      [](const node::Repaired&) { return "has repaired its corrupt data"; },
      [](const node::ValueRestored& e) {
        return fmt::format("applies entry {}, which restores a lost value", e.index.value);
      },
      [](const node::ClockLeadRecorded& e) {
        return fmt::format("learns that log time is {} ms ahead of the wall clocks", e.lead_ms);
      },
      [](const node::SnapshotDamaged&) {
        return "finds its snapshot damaged, and takes a new one";
      },
      [](const node::Removed&) { return "learns that it was removed from the cluster"; },
      [](const node::CorruptValueSkipped& e) {
        return fmt::format("applies entry {}, skipping a corrupt value", e.index.value);
      },
      [](const node::DiskFullChanged& e) {
        return e.full ? "has a full disk, and uses its reserved space"
                      : "has free disk space again";
      },
      [](const node::SnapshotSendAborted& e) {
        return fmt::format("stops sending its snapshot to {}: {}", n(e.member), why(e.why));
      },
      [](const node::MemberOutOfSpace& e) {
        return fmt::format("learns that {} lacks the disk space to catch up", n(e.member));
      },
      [](const node::DataDropped&) { return "deletes its data to free space for a snapshot"; },
      [](const node::SnapshotReceived& e) {
        return fmt::format("has received the snapshot of {}, up to entry {}, and starts from it",
                           n(e.from), e.index.value);
      },
  };
}

std::string describe_node_event(const node::NodeEvent& event, const Actor& actor) {
  return std::visit<std::string>(
      Overloaded{
          [&](const node::Started& e) {
            if (e.last_index.value == 0) return std::string{"is up, with an empty log"};
            return fmt::format("is up: start {}, term {}, {}", e.incarnation.value, e.term.value,
                               log_line(*actor.raft->log, actor.raft->commit));
          },
          [](const node::Applied&) { return ""; },
          [](const node::FrameRejected& e) {
            return fmt::format("refuses a message from {}: {}", n(e.from), why(e.fault));
          },
          [&](const node::WithdrewFromRaft&) {
            return fmt::format(
                "refuses to vote, campaign or serve: {}",
                actor.state_differs ? "its state has diverged" : "its stored data is damaged");
          },
          [](const node::StatesCompared& e) {
            const char* found = e.differing == 0 ? "all replicas that replied agree again"
                                : e.disputed     ? "no majority confirms the leader's state"
                                                 : "a minority has diverged";
            return fmt::format("compares replica states after entry {}: {}", e.index.value, found);
          },
          [](const node::RollbackDetected& e) {
            return fmt::format(
                "learns from {} that its data directory was rolled back to an older copy",
                n(e.told_by));
          },
          [](const node::MemberRefused& e) {
            return fmt::format("refuses {}, whose data directory is not the expected one",
                               n(e.member));
          },
          [](const node::AwaitingAdmission&) {
            return "has a new data directory: waits to be admitted";
          },
          [](const node::DirectoryRejected& e) {
            return fmt::format("learns from {} that the cluster does not know its data directory",
                               n(e.by));
          },
          [](const node::VersionActivated& e) {
            return fmt::format("starts to use protocol version {}", e.version);
          },
          [](const node::MemberTooOld& e) {
            return fmt::format("refuses {}, whose version is too old for the cluster", n(e.member));
          },
          storage_event_formatters(),
      },
      event);
}

std::string describe_store_event(const bitcask::Event& event) {
  return std::visit<std::string>(
      Overloaded{
          [](const bitcask::TornTailDropped& e) {
            return fmt::format("drops a torn tail that was never durable (segment {}, offset {})",
                               e.segment, e.offset);
          },
          [](const bitcask::CorruptionFound& e) {
            return fmt::format("finds corruption in durable data (file number {}, offset {})",
                               e.segment, e.offset);
          },
          [](const bitcask::FileRepaired& e) {
            return fmt::format("has repaired {} from its second copy",
                               bitcask::file_name({e.kind, e.number}));
          },
          [](const bitcask::NoSpace&) { return "has no space for more entries"; },
          [](const auto&) { return ""; },
      },
      event);
}

std::string describe_link_change(const LinksChanged& links) {
  const std::string_view state = links.open ? "restored" : links.jammed ? "jammed" : "cut";
  if (links.from.nobody() && links.to.nobody()) {
    if (links.open) return "partition healed";
    return fmt::format("all links are {}", state);
  }
  if (links.from.nobody()) return fmt::format("all links to {} are {}", n(links.to), state);
  if (links.to.nobody()) {
    return fmt::format("all links {} {} are {}", links.both_ways ? "of" : "from", n(links.from),
                       state);
  }
  return fmt::format("the link {} {} {} is {}", n(links.from), links.both_ways ? "<->" : "->",
                     n(links.to), state);
}

std::string describe_partition(const ClusterSplit& split) {
  std::string side;
  for (u32 bit = 0; bit < 32; ++bit) {
    if ((split.side >> bit & 1) != 0) side += ' ' + n(NodeId{bit + 1});
  }
  return fmt::format("the network is partitioned:{} on one side", side);
}

std::string describe_message_loss(const MessageTypeDropped& lost) {
  std::string links = "all links";
  if (!lost.from.nobody()) links += " from " + n(lost.from);
  if (!lost.to.nobody()) links += " to " + n(lost.to);
  if (!lost.from.nobody() && !lost.to.nobody()) {
    links = fmt::format("the link {} -> {}", n(lost.from), n(lost.to));
  }
  if (lost.over) {
    return fmt::format("{} messages are delivered again on {}", name_of(lost.message), links);
  }
  return fmt::format("every {} message is lost on {}", name_of(lost.message), links);
}

std::string describe_partial_partition(const PartialPartition& partition) {
  if (partition.over) {
    return fmt::format("the {} partition is healed", name_of(partition.shape));
  }
  switch (partition.shape) {
    case NetworkShape::bridge:
      return fmt::format("the network is partitioned: only {} reaches both sides",
                         n(partition.node));
    case NetworkShape::ring: return "the network is a ring: nodes reach only their neighbours";
    case NetworkShape::one_friend:
      return fmt::format("{} can reach only one other node", n(partition.node));
  }
  return {};
}

std::string describe_sector_fault(const SectorFaultInjected& e) {
  const std::string location = fmt::format("{}, offset {}", bitcask::file_name(e.file), e.offset);
  switch (e.kind) {
    case SectorFaultKind::bad_sector:
      return fmt::format("a sector of its disk cannot be read ({})", location);
    case SectorFaultKind::stale_read:
      return fmt::format("a page of its disk returns stale data ({})", location);
    case SectorFaultKind::misdirected_read:
      return fmt::format("reads of a page of its disk return another page ({})", location);
    case SectorFaultKind::misdirected_write:
      return fmt::format("a write to a page of its disk went to another page ({})", location);
  }
  return {};
}

std::string describe_upgrade(const NodeUpgraded& e) {
  return fmt::format("is killed; it will start with protocol version {}", e.version);
}

std::string describe_disk_error(const DiskOpFinished& op) {
  if (!op.refused) return {};
  return fmt::format("its disk fails to {}: {}", name_of(op.action),
                     op.error == bitcask::DiskError::no_space ? "no space" : "I/O error");
}

}  // namespace

std::string n(NodeId node) { return node_name(node); }

std::string seconds_text(i64 nanoseconds) {
  return fmt::format("{}.{:06}", nanoseconds / 1'000'000'000, nanoseconds % 1'000'000'000 / 1'000);
}

std::string phrase(const EventPayload& payload) {
  return std::visit<std::string>(
      Overloaded{
          [](const NodeCrashed& e) {
            return e.kind == CrashKind::process
                       ? "crashes: the process is killed, the page cache survives"
                       : "loses power: unsynced data may be lost";
          },
          [](const NodePaused&) { return "is paused"; },
          [](const NodeResumed&) { return "resumes"; },
          [](const LinksChanged& e) { return describe_link_change(e); },
          [](const ClusterSplit& e) { return describe_partition(e); },
          [](const ClientPartition& e) {
            return e.over ? "is reachable by clients again" : "is cut off from clients";
          },
          [](const PowerCut&) { return "all machines lose power"; },
          [](const StreamReset& e) {
            if (e.second.nobody()) return fmt::format("a client of {} is disconnected", n(e.first));
            return fmt::format("the connection between {} and {} is reset", n(e.first),
                               n(e.second));
          },
          [](const DiskOpFinished& e) { return describe_disk_error(e); },
          [](const ReadFinished& e) { return e.failed ? "a read from its disk fails" : ""; },
          [](const DiskStalled& e) {
            return e.over ? "its disk works normally again" : "its disk stalls";
          },
          [](const LaneStalled& e) {
            const std::string_view unit = e.part == DiskPart::reads ? "" : " operations";
            return fmt::format("the {}{} of its disk stall for {} ms", name_of(e.part), unit,
                               e.length.value / milliseconds(1).value);
          },
          [](const DiskFilled& e) {
            return e.over ? "its disk has space again" : "its disk is full";
          },
          [](const DiskBitFlipped& e) {
            return fmt::format("a bit flips on its disk ({}, offset {})",
                               bitcask::file_name(e.file), e.offset);
          },
          [](const PartialPartition& e) { return describe_partial_partition(e); },
          [](const MessageTypeDropped& e) { return describe_message_loss(e); },
          [](const RollingPartitionStep& e) {
            return fmt::format("all links of {} are {} (rolling partition)", n(e.node),
                               e.over     ? "restored"
                               : e.jammed ? "jammed"
                                          : "cut");
          },
          [](const DriftChanged& e) {
            return fmt::format("its clock runs {} ppm {} from now on", e.ppm < 0 ? -e.ppm : e.ppm,
                               e.ppm < 0 ? "slow" : "fast");
          },
          [](const SectorFaultInjected& e) { return describe_sector_fault(e); },
          [](const FileLost& e) {
            return fmt::format("loses power, and a file is lost: {}", bitcask::file_name(e.file));
          },
          [](const RangeDamaged& e) { return "loses power, and " + describe_range(e); },
          [](const ProgramEvent& e) { return std::string{e.text}; },
          [](const NodeWiped&) { return "is killed, and its data directory is wiped"; },
          [](const NodeTampered& e) { return describe_tampering(e); },
          [](const NodeFailedPermanently& e) { return std::string{fault_phrase(e.fault)}; },
          [](const NodeUpgraded& e) { return describe_upgrade(e); },
          [](const ScriptedInputInjected& e) {
            return e.input == ScriptedInput::stop ? "is asked to shut down" : "";
          },
          [](const ClockJumped& e) {
            return fmt::format("its wall clock jumps by {}", snowflk::print(e.by));
          },
          [](const auto&) { return ""; },
      },
      payload);
}

std::string phrase(const node::Event& event, const Actor& actor,
                   std::span<const node::Event> step) {
  return std::visit(
      Overloaded{[&](const raft::Event& e) { return describe_raft_event(e, actor, step); },
                 [&](const node::NodeEvent& e) { return describe_node_event(e, actor); },
                 [](const bitcask::Event& e) { return describe_store_event(e); }},
      event);
}

std::string wrap_to_columns(std::string_view text) {
  constexpr std::size_t kColumns = 100;
  const std::string printable_text = printable(text);
  std::string_view rest = printable_text;
  std::string out;
  while (rest.size() > kColumns) {
    const std::size_t space_position = rest.rfind(' ', kColumns);
    if (space_position == std::string_view::npos || space_position == 0) break;
    out += fmt::format("{}\n", rest.substr(0, space_position));
    rest.remove_prefix(space_position + 1);
  }
  return out + std::string{rest} + "\n";
}

std::string format_resp_reply(std::string_view resp) {
  if (resp.starts_with("*-")) return "nil";
  if (resp.empty()) return {};
  const char kind = resp.front();
  const auto end = resp.find("\r\n");
  const std::string_view first =
      end == std::string_view::npos ? resp.substr(1) : resp.substr(1, end - 1);
  if (kind == '$') {
    if (first == "-1") return "nil";
    std::string quoted;
    std::string_view value = resp.substr(end + 2);
    value.remove_suffix(std::min<std::size_t>(2, value.size()));
    append_quoted_value(quoted, value);
    return quoted;
  }
  if (kind == '*') return fmt::format("{} {}", first, first == "1" ? "value" : "values");
  if (kind == '_') return "nil";
  return std::string{first};
}

std::string rejection_message(const node::Reply& reply) {
  const auto view = machine::decode_reply(reply.reply);
  if (!view || view->head().kind != machine::ReplyKind::error) return {};
  if (view->head().error != machine::ErrorKind::refused) return {};
  return printable(as_text(view->head().bytes));
}

}  // namespace snowflk::sim::story
