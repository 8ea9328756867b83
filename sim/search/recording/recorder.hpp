// Records a run as a schedule: a script that drives every event explicitly, and so no longer
// depends on randomly generated faults.
//
// Every input to a node becomes a step: a message delivery, a timer, a completed disk operation or
// a client request. A message that was lost has no step. The schedule holds the effects of faults
// rather than the random choices behind them, so the shrinker can remove each effect independently.
//
// Disk reads are recorded only on request, because most failures do not depend on their timing.
#pragma once

#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::search {

/// A scenario and the options of its world. Together they determine a run.
struct RecordedRun {
  scenario::Scenario scenario;
  WorldOptions options;
};

/// Whether disk reads complete automatically in the schedule, or each has a step.
enum class ReadScheduling : u8 { automatic, manual_scheduling };

class Recorder final : public scenario::Watcher {
 public:
  explicit Recorder(ReadScheduling reads = ReadScheduling::automatic) : read_scheduling_(reads) {}
  void event(const World& world, const StepRecord& record) override;
  void narrate(const World& world, std::string_view text) override;

  /// Returns the schedule so far. `original` and `options` are the run's scenario and options. With
  /// `until_healing`, the script ends where faults were healed and the rest runs unscripted.
  [[nodiscard]] RecordedRun recording(const scenario::Scenario& original,
                                      const WorldOptions& options, bool until_healing) const;
  [[nodiscard]] bool saw_healing() const { return steps_before_healing_ != SIZE_MAX; }
  /// Returns steps that drop all undelivered datagrams. Without them, healing would deliver
  /// messages that the original run lost.
  [[nodiscard]] std::vector<scenario::Step> drop_undelivered_steps() const;

 private:
  struct RecordedStep {
    scenario::Step step;
    EventId event;
  };
  struct MessageKey {
    EventId by;
    NodeId from;
    NodeId to;
    u64 frame = 0;
    friend auto operator<=>(const MessageKey&, const MessageKey&) = default;
  };

  struct FlippedFrame {
    Bytes sent;
    u64 bit = 0;
  };

  void record_healing(const World& world);
  scenario::Step& add(const StepRecord& record, scenario::Verb verb);
  template <class Args>
  void add(const StepRecord& record, scenario::Verb verb, Args args) {
    add(record, verb).args<Args>() = std::move(args);
  }
  void add_message(const StepRecord& record, const FrameDelivered& frame);
  scenario::Step& add_link_step(const StepRecord& record, scenario::Verb verb, NodeId peer);
  void add_disk_op(const StepRecord& record, const DiskOpFinished& done);
  void add_sector_fault(const StepRecord& record, const SectorFaultInjected& sector_fault);
  void add_read(const World& world, const StepRecord& record, const ReadFinished& read);
  void track_issued_reads(const StepRecord& record);
  u64 take_pending_read(const StepRecord& record, const ReadFinished& read);
  void add_read_failure(const StepRecord& record, const ReadFinished& read, bool is_short);
  void move_step_before_event(std::size_t step, EventId cause);
  void add_node_event(const World& world, const StepRecord& record);
  void add_disk_damage(const World& world, const StepRecord& record);
  void add_crash(const World& world, const StepRecord& record, scenario::Verb verb);
  void add_request(const World& world, const StepRecord& record, const RequestArrived& request);
  void add_disconnect(const World& world, const StepRecord& record, u64 connection);

  void count_sends(const StepRecord& record);
  [[nodiscard]] std::optional<FlippedFrame> undo_frame_bit_flip(NodeId to, EventId cause,
                                                                Bytes received_bytes) const;

  ReadScheduling read_scheduling_;
  std::vector<RecordedStep> steps_;
  bool is_next_crash_recorded_ = false;
  /// The index of the last step that delivered each message.
  std::map<MessageKey, std::size_t> delivery_step_by_message_;
  std::map<MessageKey, u64> sequence_numbers_;  // each message's sequence number, per link and type
  /// The receivers and bytes of the frames that each event sent, to identify bit flips in transit.
  std::map<EventId, std::vector<std::pair<NodeId, std::vector<std::byte>>>> sent_frames_by_event_;
  std::map<u64, OperationId> last_operation_;  // the last operation on each connection
  /// Maps a read's completion event to the event that started its chain of reads.
  std::map<EventId, EventId> read_origins_;
  struct PendingRead {
    bitcask::DiskReadId id;
    bitcask::FileId file;
    u64 offset = 0;
  };
  std::map<NodeId, std::vector<PendingRead>> pending_reads_;  // in-flight disk reads, oldest first
  // Messages sent, per sender, receiver and type.
  std::map<std::tuple<NodeId, NodeId, std::string>, u64> send_counts_;
  std::set<std::string> datagram_kinds_;
  std::size_t steps_before_healing_ = SIZE_MAX;
};

}  // namespace snowflk::sim::search
