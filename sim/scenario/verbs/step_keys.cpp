#include "sim/scenario/verbs/step_keys.hpp"

#include <algorithm>
#include <array>

#include "core/base/assert.hpp"
#include "sim/base/forged_messages.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/syntax/values.hpp"

namespace snowflk::sim::scenario {

std::span<const StepKey> common_step_keys() {
  static const std::array kKeys{
      StepKey{"after", kDurationShape, field<&Step::after>,
              "The simulated time to wait before the step"},
      StepKey{"note", kTextShape, field<&Step::note>, "A comment to print in the run's story"},
  };
  return kKeys;
}

namespace {

constexpr std::array kArgumentKeys{
    StepKey{
        "as", kTextShape, field<&ConditionArgs::leader_name, &RequestArgs::name>,
        "A name by which later steps refer to the leader that \"until\" found, or to the proposal"},
    StepKey{"within", kDurationShape, field<&ConditionArgs::timeout>,
            "How long \"until\" may take; 10 s by default"},
    StepKey{"to", kNodeShape, field<&Step::nodes>,
            "The node that gets the command; the leader by default"},
    StepKey{"ask", kNodeShape, field<&RequestArgs::transfer_via>,
            "The node that receives the leadership transfer request; the leader by default"},
    StepKey{"client", kPositiveIntegerShape, field<&RequestArgs::client>,
            "A client number. Commands with the same number that go to the same node are pipelined "
            "on one connection while it stays open"},
    StepKey{"up_to", kPositiveIntegerShape, field<&CompactArgs::up_to>,
            "The last entry to compact; the last applied one by default. This needs "
            "node.compacts_on_request"},
    StepKey{"link", kLinksShape, field<&Step::links>,
            "Select only messages on these links; all links by default"},
    StepKey{"newest", kBooleanShape, field<&MessageArgs::newest>,
            "Select the newest matching message, not the oldest"},
    StepKey{"all", kBooleanShape, field<&MessageArgs::all, &FinishDiskOpArgs::all>,
            "Select all held messages or disk operations, not only the oldest"},
    StepKey{"number", kPositiveIntegerShape, field<&MessageArgs::number, &FinishReadArgs::number>,
            "Which message or read, counted from the oldest: 1 is the oldest, 2 the next"},
    StepKey{"sent_in", kPositiveIntegerShape, field<&MessageArgs::sent_in_event>,
            "Select only messages sent during the event with this number"},
    StepKey{"term", kNumberShape, field<&MessageArgs::term>, "Only messages of this term"},
    StepKey{"last_entry", kNumberShape, field<&MessageArgs::last_entry>,
            "Only messages with this log index: lastLogIndex in a vote request, prevLogIndex plus "
            "the entry count in append_entries, or the match index in its reply"},
    StepKey{"entries", kBooleanShape, field<&MessageArgs::entries>,
            "true: only append_entries with entries; false: only those without, which are "
            "heartbeats"},
    StepKey{
        "granted", kBooleanShape, field<&MessageArgs::granted>,
        "true: only granted votes and successful append_entries replies; false: only rejections"},
    StepKey{"flip", kNumberShape, field<&MessageArgs::flipped_bit>,
            "Flips this bit of the message in transit. The index starts at 0 and wraps around at "
            "the message's end"},
    StepKey{
        "forge", word_shape(kForgedMessageNames), field<&MessageArgs::impossible>,
        "Replaces the message with one that no correct node sends; the receiver must reject it"},
    StepKey{"order", word_shape(kReleaseOrderNames), field<&HealArgs::order>,
            "The delivery order of messages buffered by \"jam\": as they were sent (kept), "
            "the last first (reversed), or at random (drawn)"},
    StepKey{"nth", integer_shape(1, 1'000'000), field<&CrashArgs::nth>,
            "With \"at\": the crash comes at the nth such action from now; 1 by default"},
    StepKey{"unsynced", word_shape(kUnsyncedWords), field<&CrashArgs::unsynced>,
            "Which unsynced data survives a power cut: all (kept), nothing (lost), or each "
            "sector at random (drawn)"},
    StepKey{
        "keep", kDigitsShape, field<&CrashArgs::keep>,
        "Which unsynced changes survive a power cut, as one digit per change (1: kept, 0: lost): "
        "first the created, renamed or removed files, then the sectors and file lengths"},
    StepKey{"in_flight", word_shape(kInFlightLaneWords), field<&CrashArgs::in_flight_lane>,
            "The disk queue (lane) whose held operation counts as in flight, so that the crash may "
            "partly apply it; both by default. Applies only to manually scheduled disks"},
    StepKey{"how", word_shape(kPermanentFaultNames), field<&PermanentFaultArgs::fault>,
            "The kind of permanent fault"},
    StepKey{"version", kVersionShape, field<&CrashArgs::version>,
            "The highest protocol version that the nodes will offer"},
    StepKey{"pre_vote", kBooleanShape, field<&CampaignArgs::pre_vote>,
            "false: the node skips the pre-vote and starts the election at once"},
    StepKey{"bootstrap", kBooleanShape, field<&RestartArgs::bootstrap>,
            "The nodes are started with --bootstrap, so an empty data directory is not an error"},
    StepKey{"wrong_members", kBooleanShape, field<&RestartArgs::uses_wrong_member_list>,
            "The nodes are started with a wrong member list, so any that has a data directory "
            "refuses to start"},
    StepKey{"ppm", integer_shape(-50'000, 50'000), field<&ClockArgs::drift_ppm>,
            "The clock drift in parts per million; negative: slow"},
    StepKey{"ms", integer_shape(-1'000'000'000'000, 1'000'000'000'000), field<&ClockArgs::jump_ms>,
            "How many milliseconds the clock jumps forward; negative: back"},
    StepKey{"ns", integer_shape(-1'000'000, 1'000'000), field<&ClockArgs::jump_ns>,
            "Nanoseconds that are added to \"ms\"; recorded jumps need them"},
    StepKey{"by", kDurationShape, field<&ClockArgs::advance>, "How far the node's clocks advance"},
    StepKey{"operation", word_shape(kFailableOperationNames),
            field<&FinishDiskOpArgs::operation, &FailDiskOpArgs::operation>,
            "The kind of disk operation"},
    StepKey{"lane", word_shape(kLaneWords), field<&FinishDiskOpArgs::lane>,
            "The disk queue (lane). By default the log queue, or the background queue if the log "
            "queue has no matching operation"},
    StepKey{"error", word_shape(kDiskErrorNames), field<&FinishDiskOpArgs::error>,
            "The operation fails with this error: no space, or an I/O error. Its data may still "
            "reach the disk"},
    StepKey{"entry", kPositiveIntegerShape, field<&DamageArgs::entry>,
            "The index of an entry in the node's log"},
    StepKey{"file", kFileShape,
            field<&FinishReadArgs::file, &FailDiskOpArgs::file, &DamageArgs::file>,
            "A file of the node: \"meta.0\", \"MANIFEST.2\", \"seg-0000000000000001.log\""},
    StepKey{"byte", kNumberShape,
            field<&FinishReadArgs::offset, &FailDiskOpArgs::offset, &DamageArgs::offset>,
            "The byte offset in the file, or in the entry's payload; 0 by default"},
    StepKey{"bytes", integer_shape(1, INT64_MAX),
            field<&FailDiskOpArgs::length, &DamageArgs::length>,
            "The length of a damaged range, which otherwise extends to the end of the file. For a "
            "read: return only this many bytes (a short read) instead of failing"},
    StepKey{"other", kPositiveIntegerShape, field<&DamageArgs::other_entry>,
            "The entry whose disk page a misdirected read or write hits instead"},
    StepKey{"other_file", kFileShape, field<&DamageArgs::other_file>,
            "The file that a misdirected read or write hits instead"},
    StepKey{
        "other_byte", kNumberShape, field<&DamageArgs::other_offset>,
        "The byte offset in \"other_file\" that a misdirected read or write hits; 0 by default"},
    StepKey{"optional", kBooleanShape, field<&Step::optional>,
            "If the step finds nothing to act on, it is skipped without an error"},
    StepKey{"once", kBooleanShape, field<&DamageArgs::once>,
            "Only the next read of the page returns old data; every read does by default"},
};

}  // namespace

std::span<const StepKey> argument_keys() {
  static const std::vector<StepKey> kKeys = [] {
    std::vector<StepKey> keys{kArgumentKeys.begin(), kArgumentKeys.end()};
    // Added here because crash_trigger_names() is built at run time.
    keys.push_back(
        StepKey{"at", word_shape(crash_trigger_names()), field<&CrashArgs::trigger>,
                "Defers the crash until right before or after the node's next I/O action of this "
                "kind. A call is any send, reply or write of a user's node"});
    return keys;
  }();
  return kKeys;
}

const StepKey& argument_key(std::string_view name) {
  const auto keys = argument_keys();
  const auto found = std::ranges::find(keys, name, &StepKey::name);
  SNOWFLK_ASSERT(found != keys.end());
  return *found;
}

}  // namespace snowflk::sim::scenario
