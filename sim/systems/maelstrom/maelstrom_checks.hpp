// The checks of a Maelstrom program with the lin-kv workload, and those that all workloads share.
#pragma once

#include "sim/systems/user_store/store_checks.hpp"
#include "sim/systems/user_store/store_system.hpp"

namespace snowflk::sim {

class MaelstromChecks : public StoreChecks {
 public:
  explicit MaelstromChecks(const WorldOptions& options);
  [[nodiscard]] std::unique_ptr<Checks> clone() const override {
    return std::make_unique<MaelstromChecks>(*this);
  }

 protected:
  void check_step(const World& world, const StepView& view) override;
};

class MaelstromChecking : public StoreChecking {
 public:
  [[nodiscard]] std::unique_ptr<Checks> make_checks(const WorldOptions& options) const override {
    return std::make_unique<MaelstromChecks>(options);
  }
  [[nodiscard]] bool converges(scenario::RunState& run, VirtualTime limit) const override;
  [[nodiscard]] std::string violation_notes(const Violation& violation) const override;
};

/// Adds what each thread waits for, because a deadlock that spares some threads shows only as a
/// lack of progress. The programs cannot run afterwards.
void add_thread_states(const World& world, Violation& violation);

}  // namespace snowflk::sim
