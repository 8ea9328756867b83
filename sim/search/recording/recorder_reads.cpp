// Records disk reads as script steps.
#include <algorithm>

#include "core/base/assert.hpp"
#include "sim/search/recording/recorder.hpp"

namespace snowflk::sim::search {

using scenario::Step;
using scenario::Verb;

namespace {

bool is_sector_fault(Verb verb) {
  return verb == Verb::bad_sector || verb == Verb::stale_read || verb == Verb::misdirected_read ||
         verb == Verb::misdirected_write;
}

/// Whether a read of `node` touches a page or sector that the step `fault_step` damages.
bool read_hits_fault(const ReadFinished& read, NodeId node, const Step& fault_step) {
  if (!is_sector_fault(fault_step.verb) || fault_step.nodes[0].number != node.value) return false;
  const std::string file = bitcask::file_name(read.file);
  const u64 bytes = fault_step.verb == Verb::bad_sector ? kSectorBytes : kPageBytes;
  const auto read_overlaps = [&](std::string_view name, u64 first) {
    return file == name && first < read.offset + read.length && read.offset < first + bytes;
  };
  const auto& damage = fault_step.args<scenario::DamageArgs>();
  return read_overlaps(damage.file, damage.offset) ||
         (fault_step.verb == Verb::misdirected_write &&
          read_overlaps(damage.other_file, damage.other_offset));
}

}  // namespace

// Unless reads are scripted, a chain of dependent reads completes instantly on replay. Any sector
// fault that the chain hit must therefore exist before its first read is issued, so that step is
// moved earlier. A read that failed for another reason gets a `fail` step, which is moved too.
void Recorder::add_read(const World& world, const StepRecord& record, const ReadFinished& read) {
  const auto known_origin = read_origins_.find(record.cause);
  const EventId origin_event =
      known_origin == read_origins_.end() ? record.cause : known_origin->second;
  read_origins_.emplace(record.event, origin_event);
  const bool moves_faults_earlier = read_scheduling_ == ReadScheduling::automatic;
  bool hit_bad_sector = false;
  for (std::size_t at = steps_.size(); at > 0; --at) {
    const Step& step = steps_[at - 1].step;
    if (!read_hits_fault(read, record.node, step)) continue;
    hit_bad_sector |= step.verb == Verb::bad_sector;
    if (moves_faults_earlier && steps_[at - 1].event > origin_event) {
      move_step_before_event(at - 1, origin_event);
    }
  }
  std::vector<std::byte> buffer(read.length);
  const bool is_short =
      !read.failed &&
      record.bytes_returned < world.host(record.node).disk.peek(read.file, read.offset, buffer);
  if (is_short || (read.failed && !hit_bad_sector)) {
    add_read_failure(record, read, is_short);
    if (moves_faults_earlier) move_step_before_event(steps_.size() - 1, origin_event);
  }
  if (moves_faults_earlier) return;
  auto& finish = add(record, Verb::finish_read).args<scenario::FinishReadArgs>();
  finish.file = bitcask::file_name(read.file);
  finish.offset = read.offset;
  finish.number = take_pending_read(record, read);
}

void Recorder::track_issued_reads(const StepRecord& record) {
  std::vector<PendingRead>& pending = pending_reads_[record.node];
  if (record.booted) pending.clear();
  for (const bitcask::DiskRead& read : record.effects->reads) {
    pending.push_back({.id = read.id, .file = read.file, .offset = read.offset});
  }
}

// Removes the read from the in-flight list. Returns its rank among in-flight reads of the same file
// and offset; 1 is the oldest.
u64 Recorder::take_pending_read(const StepRecord& record, const ReadFinished& read) {
  std::vector<PendingRead>& pending = pending_reads_[record.node];
  u64 number = 0;
  for (auto at = pending.begin(); at != pending.end(); ++at) {
    if (at->file != read.file || at->offset != read.offset) continue;
    number += 1;
    if (at->id != record.read) continue;
    pending.erase(at);
    return number;
  }
  SNOWFLK_ASSERT(false);
  return number;
}

void Recorder::add_read_failure(const StepRecord& record, const ReadFinished& read, bool is_short) {
  auto& failure = add(record, Verb::fail).args<scenario::FailDiskOpArgs>();
  failure.operation = name_of(DiskActionKind::read);
  failure.file = bitcask::file_name(read.file);
  failure.offset = read.offset;
  if (is_short) failure.length = record.bytes_returned;
}

// Moves `step` ahead of the step for event `cause`, and adjusts the indexes in
// `delivery_step_by_message_`.
void Recorder::move_step_before_event(std::size_t step, EventId cause) {
  const auto cause_step = std::ranges::lower_bound(steps_, cause, {}, &RecordedStep::event);
  const auto to = static_cast<std::size_t>(cause_step - steps_.begin());
  if (to >= step) return;
  steps_[step].step.not_before = steps_[to].step.not_before;
  steps_[step].event = cause;
  const auto begin = steps_.begin();
  std::rotate(begin + static_cast<std::ptrdiff_t>(to), begin + static_cast<std::ptrdiff_t>(step),
              begin + static_cast<std::ptrdiff_t>(step) + 1);
  for (auto& [sent, delivery_step_index] : delivery_step_by_message_) {
    if (delivery_step_index >= to && delivery_step_index < step) delivery_step_index += 1;
  }
}

}  // namespace snowflk::sim::search
