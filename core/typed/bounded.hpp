// Enforces a size limit on the in-memory state of a user-defined type.
//
// Over the limit, each command is first dry-run on a copy of the state. If it grows the state, it
// is rejected with an "OOM" error. Disk-backed types have no limit.
//
// Under the limit, the size is measured again only after commands totaling a quarter of it have
// been applied. This amortizes the cost, but lets the state overshoot the limit.
//
// Since protocol version `kFullStateMinVersion`, snapshots include these counters, so all replicas
// measure at the same entries. A rejection is then also cached for one second of log time: commands
// of the same kind and at least the same size are rejected without a dry run.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/base/types.hpp"
#include "core/machine/machine.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::typed {

class BoundedState {
 public:
  /// Creates the initial state of `type`, which must outlive this object.
  explicit BoundedState(const AnyType& type);
  BoundedState(const BoundedState& other);
  BoundedState& operator=(const BoundedState&) = delete;
  ~BoundedState() = default;

  /// See the corresponding methods of machine::Machine.
  void set_bound(u64 bytes) { max_bytes_ = bytes; }
  void on_protocol_version_activated(u16 version);
  void save(std::string& out) const;
  [[nodiscard]] u64 saved_bytes() const { return measured_bytes_; }
  [[nodiscard]] machine::LoadResult load(std::string_view saved);
  [[nodiscard]] machine::LoadResult load_from_positional_format(std::string_view saved);

  [[nodiscard]] bool saves_full_state() const { return saves_full_state_; }
  /// Replaces the state with one of another version of the type.
  void replace(const AnyType& type, std::unique_ptr<AnyMachine> state);

  /// Like AnyMachine::apply(), but enforces the size limit.
  bool apply(std::size_t command, std::string_view fields, const Context& context, Answer& answer);
  [[nodiscard]] const AnyMachine& state() const { return *state_; }

 private:
  /// A cached rejection: the command's encoded size, and the log time (ms) at which it expires.
  using CachedRejection = std::pair<u64, i64>;

  bool apply_over_limit(std::size_t command, std::string_view fields, const Context& context,
                        Answer& answer);
  void measure_size();
  bool reject_over_limit(Answer& answer) const;

  const AnyType* type_;
  std::unique_ptr<AnyMachine> state_;
  /// A copy of `state_` that is reused between dry runs, or null. Purely an optimization.
  std::unique_ptr<AnyMachine> dry_run_state_;
  u64 max_bytes_ = machine::kStateBytesMax;
  bool saves_full_state_ = false;            // the cluster has reached `kFullStateMinVersion`
  u64 measured_bytes_ = 0;                   // state size at the last measurement
  u64 bytes_since_measured_ = 0;             // command bytes applied since the last measurement
  std::vector<CachedRejection> rejections_;  // indexed by command
};

}  // namespace snowflk::typed
