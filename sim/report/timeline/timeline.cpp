#include "sim/report/timeline/timeline.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/report/trace_file/trace_file.hpp"

namespace snowflk::sim::timeline {
namespace {

std::unexpected<std::string> replay_mismatch_error(u64 event) {
  return std::unexpected(
      fmt::format("event {} differs on replay: the run is not deterministic "
                  "(snowflk sim bisect names the field that differs)",
                  event));
}

/// Stops a run after the given event and keeps the world at that point.
class StopAtEvent final : public scenario::Watcher {
 public:
  explicit StopAtEvent(u64 event) : event_(event) {}
  void event(const World& world, const StepRecord& record) override {
    if (record.event.value != event_) return;
    captured_world_ = WorldAtEvent{.world = world, .line = {}};
    trace_file::append_event(captured_world_->line, record, world.digest());
  }
  [[nodiscard]] bool should_keep_running() const override { return !captured_world_; }
  std::optional<WorldAtEvent> take() { return std::move(captured_world_); }

 private:
  u64 event_;
  std::optional<WorldAtEvent> captured_world_;
};

}  // namespace

void Timeline::event(const World& world, const StepRecord& record) {
  digests_.push_back(world.digest());
  event_times_.push_back(record.at);
  SNOWFLK_ASSERT(record.event.value == events());
  if (events() == 1) trace_file::append_event(first_trace_line_, record, world.digest());
  if (events() != 1 && (events() % events_per_checkpoint_ != 0 || !world.copies_cheaply())) {
    return;
  }
  checkpoints_.push_back(
      WorldCheckpoint{.event = events(), .after_script_change = false, .world = world});
  periodic_checkpoints_ += 1;
  if (periodic_checkpoints_ > kPeriodicCheckpointsMax) halve_checkpoints();
}

void Timeline::on_world_modified(const World& world) {
  if (events() == 0) return;  // A copy is always taken after the first event.
  if (!world.copies_cheaply()) return;
  checkpoints_.push_back(
      WorldCheckpoint{.event = events(), .after_script_change = true, .world = world});
}

void Timeline::halve_checkpoints() {
  events_per_checkpoint_ *= 2;
  const auto dropped_count = std::erase_if(checkpoints_, [&](const WorldCheckpoint& copy) {
    return !copy.after_script_change && copy.event != 1 && copy.event % events_per_checkpoint_ != 0;
  });
  periodic_checkpoints_ -= dropped_count;
}

u64 Timeline::event_at(VirtualTime at) const {
  return static_cast<u64>(std::ranges::upper_bound(event_times_, at) - event_times_.begin());
}

std::expected<WorldAtEvent, std::string> Timeline::replay_from_seed(u64 event) const {
  SNOWFLK_ASSERT(scenario_ != nullptr);
  StopAtEvent stop_watcher{event};
  static_cast<void>(
      scenario::run_with_options(*scenario_, checkpoints_.front().world.options(), &stop_watcher));
  std::optional<WorldAtEvent> world_at_event = stop_watcher.take();
  if (!world_at_event || world_at_event->world.digest() != digests_[event - 1]) {
    return replay_mismatch_error(event);
  }
  return *std::move(world_at_event);
}

std::expected<WorldAtEvent, std::string> Timeline::at(u64 event) const {
  SNOWFLK_ASSERT(event >= 1);
  SNOWFLK_ASSERT(event <= events());
  if (event == 1) {
    return WorldAtEvent{.world = checkpoints_.front().world, .line = first_trace_line_};
  }
  if (!checkpoints_.front().world.copies_cheaply()) return replay_from_seed(event);
  // The last copy before the event. It includes what a script changed before the event.
  const auto next_checkpoint = std::ranges::partition_point(
      checkpoints_, [&](const WorldCheckpoint& copy) { return copy.event < event; });
  SNOWFLK_ASSERT(next_checkpoint != checkpoints_.begin());
  WorldAtEvent world_at_event{.world = std::prev(next_checkpoint)->world, .line = {}};
  for (u64 next = std::prev(next_checkpoint)->event + 1; next <= event; ++next) {
    const auto record = world_at_event.world.step();
    if (!record || world_at_event.world.digest() != digests_[next - 1]) {
      return replay_mismatch_error(next);
    }
    if (next == event) {
      trace_file::append_event(world_at_event.line, *record, world_at_event.world.digest());
    }
  }
  return world_at_event;
}

}  // namespace snowflk::sim::timeline
