// Turns a run into a schedule: a script by hand, which no longer needs the generator.
//
// Every input of a node becomes a step: a message that arrived, a deadline that passed, a disk
// operation that was done, a request of a client. What did not happen (a lost message, a message on
// a cut link) has no step. The schedule keeps the effects of faults, not the draws that caused
// them, so a shrinker can remove each effect by itself.
//
// Reads are recorded only on request: most failures do not depend on how long a read takes.
#pragma once

#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::search {

/// A scenario and the options of its world. Together they determine a run.
struct Recording {
  scenario::Scenario scenario;
  WorldOptions options;
};

enum class Reads : u8 { by_themselves, by_hand };

class Recorder final : public scenario::Watcher {
 public:
  explicit Recorder(Reads reads = Reads::by_themselves) : reads_(reads) {}
  void event(const World& world, const StepRecord& record) override;
  void say(const World& world, std::string_view text) override;

  /// The run so far. `of` and `options` are those of the run. With `until_healing` the schedule
  /// ends at the healing, and what follows happens by itself.
  [[nodiscard]] Recording recording(const scenario::Scenario& of, const WorldOptions& options,
                                    bool until_healing) const;
  [[nodiscard]] bool saw_healing() const { return before_healing_ != SIZE_MAX; }
  /// Steps that drop all datagrams that still wait. Without them, the healing delivers those that
  /// the run has lost.
  [[nodiscard]] std::vector<scenario::Step> losses() const;

 private:
  struct Recorded {
    scenario::Step step;
    EventId event;
  };
  struct Sent {
    EventId by;
    NodeId from;
    NodeId to;
    u64 frame = 0;
    friend auto operator<=>(const Sent&, const Sent&) = default;
  };

  struct Flipped {
    Bytes sent;
    u64 bit = 0;
  };

  void note_healing(const World& world);
  scenario::Step& add(const StepRecord& record, scenario::Verb verb);
  template <class Args>
  void add(const StepRecord& record, scenario::Verb verb, Args args) {
    add(record, verb).args<Args>() = std::move(args);
  }
  void add_message(const StepRecord& record, const FrameDelivered& frame);
  scenario::Step& add_on_link(const StepRecord& record, scenario::Verb verb, NodeId peer);
  void add_disk_op(const StepRecord& record, const DiskOpFinished& done);
  void add_blemish(const StepRecord& record, const DiskBlemished& blemished);
  void add_read(const World& world, const StepRecord& record, const ReadFinished& read);
  void note_reads_asked(const StepRecord& record);
  u64 take_asked(const StepRecord& record, const ReadFinished& read);
  void order_failure(const StepRecord& record, const ReadFinished& read, bool is_short);
  void move_before(std::size_t step, EventId cause);
  void add_to_node(const World& world, const StepRecord& record);
  void add_to_disk(const World& world, const StepRecord& record);
  void add_crash(const World& world, const StepRecord& record, scenario::Verb verb);
  void add_request(const World& world, const StepRecord& record, const RequestArrived& request);
  void add_leaving(const World& world, const StepRecord& record, u64 connection);

  void count_sends(const StepRecord& record);
  [[nodiscard]] std::optional<Flipped> undo_flip(NodeId to, EventId cause, Bytes arrived) const;

  Reads reads_;
  std::vector<Recorded> steps_;
  std::map<Sent, std::size_t> delivered_;  // the last step that delivered a copy of it
  std::map<Sent, u64> ordinals_;           // its number among those of its kind on its link
  /// By event: the receivers and bytes of the frames that it sent. A bit may flip on the way.
  std::map<EventId, std::vector<std::pair<NodeId, std::vector<std::byte>>>> frames_;
  std::map<u64, OperationId> asked_on_;  // by connection: its last operation
  /// By the event that finished a read: the event that led to it, directly or through other reads.
  std::map<EventId, EventId> asked_by_;
  struct Asked {
    bitcask::DiskReadId id;
    bitcask::FileId file;
    u64 offset = 0;
  };
  std::map<NodeId, std::vector<Asked>> asked_;  // reads that are under way, the oldest first
  std::map<std::tuple<NodeId, NodeId, std::string>, u64> counts_;  // by sender, receiver and kind
  std::set<std::string> datagram_kinds_;
  std::size_t before_healing_ = SIZE_MAX;
};

}  // namespace snowflk::sim::search
