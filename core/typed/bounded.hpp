// The state of a user's type in memory, with a bound on its size.
//
// Past the bound, it carries out only commands that do not make it larger, and answers the others
// with an error that begins with "OOM". A trial on a copy shows which they are. Types that keep
// records in the log have no bound.
//
// Below the bound, the state is measured only after commands of a quarter of its size, so that
// measuring costs little. By then the state may be larger than the bound.
//
// From machine::kWholeStateSince on, all that it decides by is saved, so all replicas measure at
// the same entries. And a refusal stands for a second of the log's time: commands of the same kind
// that are no shorter get no trial.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/base/types.hpp"
#include "core/machine/machine.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::typed {

/// A copyable value.
class Bounded {
 public:
  /// A new state of `type`, which must outlive it.
  explicit Bounded(const AnyType& type);
  Bounded(const Bounded& other);
  Bounded& operator=(const Bounded&) = delete;
  ~Bounded() = default;

  /// As those of machine::Machine.
  void set_bound(u64 bytes) { bound_ = bytes; }
  void begin_version(u16 version);
  void save(std::string& out) const;
  [[nodiscard]] u64 saved_bytes() const { return bytes_; }
  [[nodiscard]] machine::Loaded load(std::string_view saved);
  void save_by_place(std::string& out) const { state_->save(out); }
  [[nodiscard]] machine::Loaded load_by_place(std::string_view saved);

  [[nodiscard]] bool is_whole() const { return is_whole_; }
  /// Goes on with a state of another type.
  void replace(const AnyType& type, std::unique_ptr<AnyMachine> state);

  /// As AnyMachine::apply().
  bool apply(std::size_t command, std::string_view fields, const Context& context, Answer& answer);
  [[nodiscard]] const AnyMachine& state() const { return *state_; }

 private:
  /// The last refusal of a kind of command: the size of its fields, and until when it stands.
  using Refusal = std::pair<u64, i64>;

  bool apply_past_bound(std::size_t command, std::string_view fields, const Context& context,
                        Answer& answer);
  void measure();
  bool refuse(Answer& answer) const;

  const AnyType* type_;
  std::unique_ptr<AnyMachine> state_;
  /// Equal to state_, or null. It saves a copy for each trial, and decides nothing.
  std::unique_ptr<AnyMachine> trial_;
  u64 bound_ = machine::kStateBytesMax;
  bool is_whole_ = false;          // kWholeStateSince has begun
  u64 bytes_ = 0;                  // when it was last measured
  u64 since_ = 0;                  // bytes of commands since then
  std::vector<Refusal> refusals_;  // by the number of the command
};

}  // namespace snowflk::typed
