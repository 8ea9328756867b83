#include "sim/systems/full/node/coverage.hpp"

#include <array>
#include <bit>

#include "core/node/node.hpp"
#include "core/node/parts.hpp"
#include "sim/base/fault_triggers.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/engine/state/walk.hpp"
#include "sim/search/hunt/coverage_map.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim::hunt {
namespace {

/// Types that get no flags, because they hold only data or duplicate other state.
template <class T>
constexpr bool kIsIgnoredType =
    std::is_same_v<T, Prng> || std::is_same_v<T, std::vector<std::byte>> ||
    std::is_same_v<T, bitcask::DiskRead> || std::is_same_v<T, bitcask::FileId> ||
    std::is_same_v<T, bitcask::SegmentHeader> || std::is_same_v<T, bitcask::Manifest> ||
    std::is_same_v<T, bitcask::Recovery> || std::is_same_v<T, bitcask::Meta> ||
    std::is_same_v<T, bitcask::RecordLocation> || std::is_same_v<T, bitcask::DamageScan>;

template <class Enum>
constexpr u32 kLastEnumValue = [] {
  constexpr u32 kEnumValueMax = 7;
  if constexpr (NamedEnum<Enum>) {
    u32 last = kEnumValueMax;
    while (last > 1 && !is_named(static_cast<Enum>(last))) --last;
    return last;
  }
  return kEnumValueMax;
}();

/// Appends flags to a bit vector. It is fully inlined, so each bit position is a constant.
class FlagWriter {
 public:
  void add(bool is_set) {
    SNOWFLK_ASSERT(next_bit_ < kStateFlagCount);
    flags_[next_bit_ / 64] |= u64{is_set} << (next_bit_ % 64);
    next_bit_ += 1;
  }

  template <class T>
  void encode(const T& value) {
    if constexpr (kIsIgnoredType<T>) {
      return;
    } else if constexpr (std::is_same_v<T, Instant>) {
      add(value != kNever && value > Instant{});
    } else if constexpr (std::is_enum_v<T>) {
      const u32 bit_index = next_bit_ + std::min(static_cast<u32>(value), kLastEnumValue<T>);
      next_bit_ += kLastEnumValue<T> + 1;
      SNOWFLK_ASSERT(next_bit_ < kStateFlagCount);
      flags_[bit_index / 64] |= u64{1} << (bit_index % 64);
    } else if constexpr (state::Number<T>) {
      add(value != T{});
    } else if constexpr (requires { value.has_value(); }) {
      add(value.has_value());
    } else if constexpr (std::is_same_v<T, bitcask::Keydir>) {
      add(value.size() > 0);
      add(value.tables() > 1);
    } else if constexpr (StateAccess::kHasMemberList<T>) {
      StateAccess::visit(value, [&]<class... Members>(const Members&... members) {
        static constexpr const auto& kList = StateAccess::kList<T, sizeof...(Members)>;
        [&]<std::size_t... kMemberIndex>(std::index_sequence<kMemberIndex...>) {
          (this->encode_if<kList[kMemberIndex].is_state>(members), ...);
        }(std::index_sequence_for<Members...>{});
      });
    } else if constexpr (requires { value.size(); }) {
      add(value.size() != 0);  // NOLINT(readability-container-size-empty): not all have empty().
    }
  }
  [[nodiscard]] const StateFlagBits& flags() const { return flags_; }

 private:
  template <bool kIsState, class T>
  void encode_if(const T& value) {
    if constexpr (kIsState) encode(value);
  }

  StateFlagBits flags_{};
  u32 next_bit_ = 0;
};

/// Abstracts a node's state to a bit vector for coverage: booleans, enum values, and which
/// counters, timers and queues are in use. The bits are derived from the SNOWFLK_STATE member lists
/// (core/base/state.hpp), so new members are picked up automatically.
[[gnu::flatten]] StateFlagBits flags_of(const node::Node& node) {
  FlagWriter writer;
  writer.encode(node.parts());
  const raft::Raft* raft = node.raft();
  if (raft == nullptr) return writer.flags();
  writer.encode(*raft);
  const std::array indexes{node.store().snapshot(), raft->configuration_index(),
                           node.applied_index(),    raft->commit_index(),
                           node.durable_index(),    raft->log().last_index()};
  for (std::size_t later_index = 0; later_index < indexes.size(); ++later_index) {
    for (std::size_t earlier_index = 0; earlier_index < later_index; ++earlier_index) {
      writer.add(indexes[earlier_index] < indexes[later_index]);
      writer.add(indexes[earlier_index] > indexes[later_index]);
    }
  }
  writer.add(raft->configuration().is_joint());
  writer.add(!raft->configuration().votes(raft->options().self));
  writer.add(raft->configuration().is_only_voter(raft->options().self));
  writer.add(raft->log().configurations().size() > 1);
  return writer.flags();
}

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
