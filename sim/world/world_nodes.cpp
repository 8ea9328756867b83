// A node's life in the world: boot, steps, halt, crash and return.
#include <algorithm>

#include "core/bitcask/format/directory_ids.hpp"
#include "sim/base/step_marks.hpp"
#include "sim/disk/starting_log.hpp"
#include "sim/protocol/protocol_node.hpp"
#include "sim/world/events/driver.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {
namespace {

/// Why the node refused the frame that it was given; nothing: it did not.
std::optional<wire::FrameFault> refused(std::span<const node::Event> events) {
  for (const node::Event& event : events) {
    const auto* own = std::get_if<node::NodeEvent>(&event);
    const auto* rejected = own == nullptr ? nullptr : std::get_if<node::FrameRejected>(own);
    if (rejected != nullptr) return rejected->fault;
  }
  return std::nullopt;
}

std::string text_of_fault(std::optional<wire::FrameFault> fault) {
  return fault ? "refused it (" + std::string{name_of(*fault)} + ")" : "accepted it";
}

/// The violation, if the node accepted or refused the frame wrongly.
std::optional<Violation> misread(NodeId node, const FrameDelivered& frame,
                                 std::optional<wire::FrameFault> fault) {
  if (!frame.damaged && !frame.foreign && !fault) return std::nullopt;
  const std::string reader = "node " + std::to_string(node.value);
  const std::string sender = "node " + std::to_string(frame.from.value);
  if (frame.damaged) {
    if (fault) return std::nullopt;
    return Violation{.property = "damaged_frame",
                     .kind = ViolationKind::safety,
                     .sentence = reader + " accepted a frame from " + sender +
                                 " in which a bit was flipped on the way"};
  }
  const auto broken = [&](ViolationKind kind, const std::string& what, const char* then = "") {
    return Violation{.property = "foreign_frame",
                     .kind = kind,
                     .sentence = sender + " sent " + reader + " a frame " + what + ", and " +
                                 reader + " " + text_of_fault(fault) + then};
  };
  if (!understand(frame.ahead, 0)) {
    if (fault == wire::FrameFault::version) return std::nullopt;
    return broken(ViolationKind::safety,
                  "whose version differs from the reader's by more than one");
  }
  if (frame.foreign) {
    const std::string news = "of a kind that the reader does not know";
    if (fault != wire::FrameFault::kind) return broken(ViolationKind::safety, news);
    if (frame.channel == node::Channel::datagram || !wire::ends_stream(*fault)) return std::nullopt;
    return broken(ViolationKind::liveness, news, " and closed the stream");
  }
  if (fault != wire::FrameFault::version && fault != wire::FrameFault::kind) return std::nullopt;
  return broken(ViolationKind::liveness, "whose version differs from the reader's by one at most");
}

/// Gives the node a wrong list of members, which still includes the node itself.
void mislead(node::Options& options) {
  const NodeId other{options.self.value == 1 ? 2U : 1U};
  if (options.voters.size() == 1) return options.voters.push_back(NodeId{2});
  if (std::erase(options.voters, other) == 0) options.voters.push_back(other);
}

/// Writes the impossible message that comes in place of `sent`. False: there is none.
bool forge(const Message& sent, const HostedNode& hearer, std::vector<std::byte>& frame) {
  if (hearer.is_whole()) {
    return write_impossible(sent.impossible, hearer.whole(), sent.from, sent.bytes, frame);
  }
  return write_impossible(sent.impossible, hearer.raft(), hearer.options().version, sent.from,
                          sent.bytes, frame);
}

}  // namespace

void World::renew_whole_node(Host& at) {
  node::Options options = node_options(options_, at.id);
  // If the node has taken part before, an empty directory means lost data.
  options.bootstrap = !at.has_started || at.bootstraps;
  // After a change of the members, the operator lets a node with a new disk join.
  if (at.wiped && members_.index != LogIndex{}) options.joins = true;
  options.trusts_state = std::exchange(at.trusted, false);
  options.version = minor_of(options_.node.minor, at.next_version);
  if (options.version < raft::kWholeRaftSince) options.joins = false;
  if (!has_ids(options.version)) options.repairs = options.reserves = false;
  // The directory of a node that has not taken part yet may not name its members.
  if (at.has_started && !at.wiped && faults_.misleads(at.id)) at.misled = at.comes_back = true;
  if (at.misled) mislead(options);
  for (u32 turn = at.starts / 2;
       at.starts % 2 == 0 && !healed_ && turn < options_.node.older_starts; ++turn) {
    if (const kv::Service* older = kv::service_of(options.type).older()) options.type = older;
  }
  at.node.whole() = node::Node{options};
}

void World::read_directory(const Host& at) {
  at.disk.list(files_);
  // A real driver knows the files only by their names.
  for (bitcask::FoundFile& found : files_) {
    const auto parsed = bitcask::parse_file_name(bitcask::file_name(found.file));
    SNOWFLK_ASSERT(parsed.has_value());
    found.file = *parsed;
  }
  read_ids(at);
}

void World::boot(Host& at, StepRecord& record) {
  SNOWFLK_ASSERT(!at.running);
  if (at.node.is_whole()) renew_whole_node(at);
  at.running = true;
  at.paused = false;
  at.comes_back = false;
  at.given_up = false;
  at.awake_since = schedule_.now();
  at.mended = false;
  at.starts += 1;
  at.version = at.next_version;
  at.frames_sent = 0;
  at.deadline = kNever;
  at.wake_at = kEndOfTime;
  at.wake_number += 1;
  counters_.boots += 1;
  record.what = NodeBooted{.start = at.starts};
  record.booted = true;
  const u64 entropy = at.entropy.next();
  if (at.node.is_whole()) {
    streams_.poke(at.id, schedule_, current());
    read_directory(at);
  }
  input(at, node::Booted{.entropy = entropy, .files = files_, .ids = ids_}, record);
  if (at.lasting == LastingFault::frozen && at.running) at.paused = true;
}

/// Reads the directory ids, as a driver does before it starts the node. A world begins with agreed
/// ids that are on no disk; they are used until the node has written a valid file of ids.
void World::read_ids(const Host& at) {
  ids_.clear();
  for (u64 file = 0; file < bitcask::kIdsFiles; ++file) {
    const std::size_t before = ids_.size();
    ids_.resize(before + bitcask::kIdsFileBytes);
    const bitcask::FileId name{bitcask::FileKind::ids, file};
    at.disk.peek(name, 0, MutableBytes{ids_}.subspan(before));
  }
  if (bitcask::decode_ids(ids_) || at.wiped || options_.node.introductions) return;
  if (at.id.value > founders_of(options_)) return;
  const std::size_t place = at.id.value - 1;
  const i64 version = place < options_.versions.size() ? options_.versions[place] : 0;
  if (!has_ids(minor_of(options_.node.minor, version))) return;
  const node::Options& options = at.node.options();
  bitcask::DirectoryIds known =
      bitcask::agreed_ids({.cluster = options.cluster, .node = at.id}, options.voters);
  if (!has_ids(minor_of(options_.node.minor, first_version(options_)))) {
    // The cluster was made by an earlier version, so each learns the others' ids.
    known.early = true;
    for (std::size_t other = 0; other < known.ids.size(); ++other) {
      if (other != place) known.ids[other] = 0;
    }
  }
  ids_.resize(bitcask::kIdsFileBytes);
  bitcask::encode_ids(known, ids_);
}

void World::deliver_frame(Host& at, Message& message, StepRecord& record) {
  FrameDelivered frame{.from = message.from,
                       .channel = message.channel,
                       .size = static_cast<u32>(message.bytes.size()),
                       .damaged = message.damaged};
  Bytes bytes = message.bytes;
  if (!frame.damaged && message.impossible != Impossible::none &&
      forge(message, at.node, forged_)) {
    frame.impossible = message.impossible;
    network_.count_impossible();
    bytes = forged_;
  }
  if (!frame.damaged) {
    // Frames of the node's own version are of known kinds, so most need no second look.
    frame.ahead = version_of_sender(options_.node.minor, bytes) - at.version;
    frame.foreign = !understand(frame.ahead, 0) ||
                    (frame.ahead != 0 && version_of_kind(options_.node.minor, bytes) > at.version);
  }
  record.what = frame;
  record.cause = message.cause;
  record.bytes = message.bytes;
  // Only a running node reads frames.
  const bool looks = at.node.phase() == node::Phase::running;
  input(at, node::FrameReceived{.from = message.from, .frame = bytes}, record);
  if (looks) judge_reading(at, frame);
}

// The events of a node tell whether it accepted the frame. The driver closes the stream if the
// frame cannot be skipped.
void World::judge_reading(Host& at, const FrameDelivered& frame) {
  const bool on_stream = frame.channel == node::Channel::stream;
  if (!frame.damaged && !frame.foreign && frame.ahead == 0 && !on_stream) return;
  const std::optional<wire::FrameFault> fault = refused(effects_.events);
  const bool closes = on_stream && fault && wire::ends_stream(*fault);
  if (closes) {
    streams_.break_pair(at.id, frame.from, BreakKind::reset, schedule_, current());
  }
  if (!violation_) violation_ = misread(at.id, frame, fault);
}

void World::input(Host& at, const node::Input& what, StepRecord& record) {
  SNOWFLK_ASSERT(at.running);
  SNOWFLK_ASSERT(!at.paused);
  counters_.inputs += 1;
  record.stepped = true;
  step_marks() = step_marks() + 1;
  at.node.step(at.clock.now(schedule_.now()), what, effects_);
  step_marks() = step_marks() + 1;
  WorldDriver driver{*this, at};
  node::perform(effects_, driver);
  if (at.node.is_whole()) watch_members(at);
  if (options_.raft != nullptr && !violation_) watch_user_raft(at);
  if (options_.node.leases) judge_leases(at);
  const bool aims = options_.faults.aimed_every != Duration{0} && !healed_;
  if (aims && aim_.observe(at.id, at.node.phase(), at.node.raft(), effects_, schedule_.now())) {
    schedule_.push_first(Pending{.at = schedule_.now(),
                                 .cause = current(),
                                 .argument = Faults::aimed_at(at.id),
                                 .kind = EventKind::fault});
  }
  after_step(at, record);
}

// If each message is answered by several, their number grows until the memory is full.
void World::watch_user_raft(const Host& at) {
  constexpr std::size_t kScheduledMax = 100'000;
  if (const Violation* finding = at.node.protocol()->finding()) {
    violation_ = *finding;
  } else if (schedule_.size() > kScheduledMax && !effects_.sends.empty()) {
    violation_ = Violation{.property = "message_storm",
                           .kind = ViolationKind::liveness,
                           .sentence = "sends " + std::string{frame_name(effects_.sends[0].frame)} +
                                       ", while " + std::to_string(kScheduledMax) +
                                       " messages are under way"};
  } else {
    return;
  }
  violation_->sentence = "node " + text_of(at.id) + " " + violation_->sentence + " (at " +
                         text_of(Instant{now().value}) + ")";
}

// A Halt ends the incarnation, unless a trap does it already.
void World::after_step(Host& at, StepRecord& record) {
  if (fired_ || effects_.halt.empty()) return;
  counters_.halts += 1;
  const node::HaltKind kind = effects_.halt.front().kind;
  // After a start with wrong members or with too old a program, the operator tries again.
  const bool too_old = kind == node::HaltKind::refused && runs_older_type(at.id);
  const bool misled = at.misled || too_old;
  at.comes_back = at.comes_back || too_old;
  end_incarnation(at, CrashKind::process, Unsynced::drawn);
  record.stopped = true;
  at.given_up = kind == node::HaltKind::refused && !misled;
  const bool returns = (kind == node::HaltKind::stopped || misled) && (healed_ || at.comes_back);
  if (kind == node::HaltKind::disk_failed || returns) boot_later(at);
}

// Only the earliest wake counts. If the deadline has moved to a later time by then, the wake is
// scheduled again, so moving it costs nothing.
void World::set_deadline(Host& at, Instant deadline) {
  at.deadline = deadline;
  if (deadline == kNever || at.timers_held) return;
  constexpr Duration kTimerGrain = microseconds(1);  // no timer fires at once
  const VirtualTime soonest = schedule_.now() + kTimerGrain;
  if (at.wake_at != kEndOfTime) {
    // Most new deadlines are not before the scheduled wake. One reading of the clock shows that;
    // the exact time of a deadline takes four.
    const VirtualTime before_wake{at.wake_at.value - 1};
    if (before_wake < soonest || at.clock.monotonic(before_wake) < deadline) return;
  }
  const VirtualTime when = at.clock.when(deadline, soonest);
  if (when >= at.wake_at) return;
  at.wake_at = when;
  at.wake_number += 1;
  schedule_.push(Pending{.at = when,
                         .cause = at.deadline_cause,
                         .argument = at.wake_number,
                         .node = at.id.value,
                         .incarnation = at.starts,
                         .kind = EventKind::wake});
}

// A paused node loses its backlog with its process.
void World::end_incarnation(Host& at, CrashKind kind, Unsynced unsynced) {
  SNOWFLK_ASSERT(at.running);
  at.running = false;
  at.misled = false;
  counters_.crashes += 1;
  at.disk.crash(kind, unsynced);
  if (ProtocolNode* node = at.node.protocol()) {
    step_marks() = step_marks() + 1;  // A user's destructor runs.
    node->crash(unsynced, at.disk.under_way_at_crash() != 0);
    step_marks() = step_marks() + 1;
  }
  const BreakKind heard = kind == CrashKind::process ? BreakKind::reset : BreakKind::silence;
  streams_.crash(at.id, heard, schedule_, current());
  clients_.crash(at.id, kind, schedule_, current());
  at.paused = false;
  std::vector<Pending> backlog;
  backlog.swap(at.backlog);
  for (Pending& pending : backlog) {
    pending.at = schedule_.now();  // the node is down, so this only frees what the event holds
    schedule_.push_first(pending);
  }
}

// The supervisor starts it again after a while.
void World::boot_later(Host& at) {
  if (at.given_up) return;
  if (!restarts_ && !healed_) return;
  boot_after(at, faults_.down_time(at.id));
}

void World::boot_after(Host& at, Duration down) {
  schedule_.push(Pending{.at = schedule_.now() + down,
                         .cause = current(),
                         .node = at.id.value,
                         .incarnation = at.starts,
                         .kind = EventKind::boot});
}

void World::put_starting_log(Host& at, const StartingLog& start) {
  put_files(at.id, start, options_, at.disk);
}

}  // namespace snowflk::sim
