// The state of a user's type in the version that the log has begun.
//
// Every log begins in version 1. A program without that version holds an empty state instead. It
// can only go on with an entry that makes the state anew, which such a program appends when it
// leads.
//
// From minor 5 on, a snapshot holds this, encoded as snowflk/codec.hpp says. Earlier ones hold only
// the fields of the state, in their order.
//
//   "#" text           if it is missing, so are the next four, and the version is 1
//   version u32        of the type; 0: the state at the start, and no shape and no fields follow
//   index u64          these two: of the last command or switch
//   time_ms i64
//   upgraded u64       the entry at which the state was last upgraded; 0: none
//   shape text         a line for each field of the state (core/public/snowflk/shape.hpp)
//   whole bool         minor 5 has begun
//   bytes u64          the size of the state when it was last measured
//   since u64          bytes of commands since then
//   refusals list      {size u64, until_ms i64} for each command: its last refusal past the bound
//   fields             those of each struct in the order of their names
#pragma once

#include <string>

#include "core/typed/bounded.hpp"
#include "core/typed/program.hpp"

namespace snowflk::typed {

/// A copyable value.
class Versioned {
 public:
  explicit Versioned(const Program& program) : program_(program), state_(program.type(1)) {}

  /// As those of machine::Machine.
  void set_bound(u64 bytes) { state_.set_bound(bytes); }
  void begin_version(u16 version) { state_.begin_version(version); }
  [[nodiscard]] u32 version() const { return last_.version; }
  [[nodiscard]] machine::Loaded switch_to(const machine::TypeSwitch& wanted,
                                          const Context& context);
  [[nodiscard]] LogIndex upgraded_at() const { return {upgraded_at_}; }
  void save(std::string& out) const;
  [[nodiscard]] u64 saved_bytes() const { return state_.saved_bytes(); }
  [[nodiscard]] machine::Loaded load(std::string_view saved);
  void save_by_place(std::string& out) const { state_.save_by_place(out); }
  [[nodiscard]] machine::Loaded load_by_place(std::string_view saved);

  /// As those of AnyMachine. REQUIRES: the program has version().
  bool apply(std::size_t command, std::string_view fields, Context context, Answer& answer);
  bool read(std::size_t command, std::string_view fields, Answer& answer) const {
    return state().read_at(command, fields, last_, answer);
  }

  [[nodiscard]] const Program& program() const { return program_; }
  [[nodiscard]] const AnyMachine& state() const { return state_.state(); }

 private:
  Program program_;
  Bounded state_;
  /// Of the last command or switch. Index and time stay 0 until snapshots can hold them.
  Context last_;
  u64 upgraded_at_ = 0;
};

}  // namespace snowflk::typed
