#include "sim/systems/full/node/coverage.hpp"

#include <bit>

#include "sim/base/fault_triggers.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/node_flags.hpp"

namespace snowflk::sim::hunt {
namespace {

// Id ranges for Signal::inputs. Ids below kInputIdBase belong to fault triggers.
constexpr std::size_t kInputIdBase = 2048;
constexpr std::size_t kFrameIdBase = kInputIdBase + 256;
constexpr std::size_t kDiskResultIdBase = kFrameIdBase + 256;
constexpr std::size_t kCommandIdBase = kDiskResultIdBase + 1024;

std::size_t input_id_of(const StepRecord& record) {
  const auto disk_result_id = [](DiskActionKind action, bitcask::FileId file, bool failed) {
    return kDiskResultIdBase + static_cast<std::size_t>(action) * 64 +
           static_cast<std::size_t>(file.kind) * 2 + (failed ? 1 : 0);
  };
  if (const auto kind = peek_kind(record.bytes)) {
    const auto* frame = std::get_if<FrameDelivered>(&record.what);
    if (frame != nullptr && !frame->damaged) return kFrameIdBase + static_cast<std::size_t>(*kind);
  }
  if (const auto* finished_op = std::get_if<DiskOpFinished>(&record.what)) {
    return disk_result_id(finished_op->action, finished_op->file, finished_op->refused);
  }
  if (const auto* read = std::get_if<ReadFinished>(&record.what)) {
    return disk_result_id(DiskActionKind::read, read->file, read->failed);
  }
  return kInputIdBase + record.what.index();
}

class FullCoverage final : public Coverage {
 public:
  void observe(const World& world, const StepRecord& record, CoverageMap& coverage_map,
               CoverageReport& report) override {
    const node::Node& node = full_node(world, record.node);
    StateFlagBits& flags_before = flags_[record.node.value - 1];
    if (record.booted) flags_before = flags_of(node);
    const auto record_input = [&](std::size_t input_id) {
      coverage_map.add(Signal::inputs, input_id, flags_before, report.states);
    };
    if (record.stepped || record.stopped) record_input(input_id_of(record));
    if (!record.stepped || record.stopped) return;
    for_each_trigger(record.node, node.phase(), node.raft(), *record.effects, record_input);
    for (const node::Event& event : record.effects->events) {
      const auto* applied = get_event_if<node::Applied>(event);
      if (applied == nullptr || node.raft() == nullptr || applied->index <= node.store().floor()) {
        continue;
      }
      const Bytes command = node.store().payload(applied->index).value_or(Bytes{});
      // byte 1 is the opcode
      if (command.size() > 1) record_input(kCommandIdBase + static_cast<std::size_t>(command[1]));
    }
    const StateFlagBits flags_after = flags_of(node);
    // Ignore phase changes: they flip most flags at once, and triggers already cover them.
    const bool same_phase =
        std::exchange(phases_[record.node.value - 1], node.phase()) == node.phase();
    for (std::size_t word = 0; same_phase && word < kStateFlagWords; ++word) {
      for (u64 bits = flags_after[word] & ~flags_before[word]; bits != 0; bits &= bits - 1) {
        coverage_map.add(Signal::changes,
                         64 * word + static_cast<std::size_t>(std::countr_zero(bits)), flags_before,
                         report.states);
      }
    }
    flags_before = flags_after;
  }

  void resume(const World& world) override {
    for (const Host& host : world.supervisor().hosts()) {
      flags_[host.id.value - 1] = flags_of(full_node(host));
      phases_[host.id.value - 1] = full_node(host).phase();
    }
  }

 private:
  std::array<StateFlagBits, kNodesMax> flags_{};  // each node's flags after its last step
  std::array<node::Phase, kNodesMax> phases_{};
};

}  // namespace

std::unique_ptr<Coverage> make_full_coverage() { return std::make_unique<FullCoverage>(); }

}  // namespace snowflk::sim::hunt
