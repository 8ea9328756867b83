#include "sim/systems/user_store/coverage.hpp"

#include "sim/base/user/user_frame.hpp"
#include "sim/systems/user_store/store_node.hpp"

namespace snowflk::sim::hunt {
namespace {

class StoreCoverage final : public Coverage {
 public:
  /// A reached() state counts as code coverage, both alone and paired with the previous one. Each
  /// step also counts by its input and effect kinds, paired with the node's previous step.
  void observe(const World& world, const StepRecord& record, CoverageMap& reached,
               CoverageReport& report) override {
    const StoreObservedState& store = observed_state_of(world.host(record.node));
    const auto hash_of = [](std::string_view name) { return hash64(as_bytes(name), 0); };
    const auto message_type_bit = [&](Bytes frame) {
      return u64{1} << (16 + hash_of(frame_name(frame)) % 48);
    };
    report.work += 1;
    u64 effects = 0;
    for (const node::Send& send : record.effects->sends) effects |= message_type_bit(send.frame);
    for (const StoreAction& action :
         record.stepped ? std::span{store.actions} : std::span<const StoreAction>{}) {
      effects |= u64{1} << static_cast<u8>(action.kind);
      if (action.kind != StoreAction::Kind::reached) continue;
      const u64 name = hash_of(action.name);
      record_code_coverage(name);
      if (name != last_state_hash_) {
        record_code_coverage(name + mix64(std::exchange(last_state_hash_, name)));
      }
    }
    const u64 step = mix64(effects) + mix64(message_type_bit(record.bytes) + record.what.index());
    const u64 previous_step = std::exchange(last_steps_[record.node.value - 1], step);
    reached.add(CoverageMap::state_of(Signal::cluster, step + mix64(previous_step)), report.states);
  }

 private:
  u64 last_state_hash_ = 0;
  std::array<u64, kHostsMax> last_steps_{};
};

}  // namespace

std::unique_ptr<Coverage> make_store_coverage() { return std::make_unique<StoreCoverage>(); }

}  // namespace snowflk::sim::hunt
