// The state of a user-defined type, together with its current version. Log entries upgrade it.
//
// Every log starts at type version 1. A binary that no longer includes version 1 holds a
// placeholder state, and can apply no command until a `begin_type` entry creates a fresh state.
// Such a binary appends that entry when it becomes leader.
//
// Since protocol version 5, snapshots use the layout below, encoded as in snowflk/codec.hpp. Older
// snapshots hold only the state's fields, in declaration order.
//
//   "#" text           if it is missing, so are the next four, and the version is 1
//   version u32        the type version; 0 for the initial state, which ends after `upgraded`
//   index u64          the log index of the last command or upgrade
//   time_ms i64        its timestamp
//   upgraded u64       the entry at which the state was last upgraded; 0: none
//   shape text         a line for each field of the state (core/public/snowflk/shape.hpp)
//   whole bool         the cluster has reached protocol version 5
//   bytes u64          the size of the state when it was last measured
//   since u64          bytes of commands since then
//   refusals list      {size u64, until_ms i64} for each command: its cached OOM rejection
//   fields             the state, with each struct's fields sorted by name
#pragma once

#include <string>

#include "core/typed/bounded.hpp"
#include "core/typed/supported_versions.hpp"

namespace snowflk::typed {

class VersionedState {
 public:
  explicit VersionedState(const SupportedVersions& supported_versions)
      : versions_(supported_versions), state_(supported_versions.type(1)) {}

  /// See the corresponding methods of machine::Machine.
  void set_bound(u64 bytes) { state_.set_bound(bytes); }
  void on_protocol_version_activated(u16 version) { state_.on_protocol_version_activated(version); }
  [[nodiscard]] u32 version() const { return last_context_.version; }
  [[nodiscard]] machine::LoadResult switch_to(const machine::TypeSwitch& type_switch,
                                              const Context& context);
  [[nodiscard]] LogIndex upgraded_at() const { return {upgraded_at_}; }
  void save(std::string& out) const;
  [[nodiscard]] u64 saved_bytes() const { return state_.saved_bytes(); }
  [[nodiscard]] machine::LoadResult load(std::string_view saved);
  [[nodiscard]] machine::LoadResult load_from_positional_format(std::string_view saved);

  /// See the corresponding methods of AnyMachine. REQUIRES: this binary supports version().
  bool apply(std::size_t command, std::string_view fields, Context context, Answer& answer);
  /// `time` is the timestamp of the last applied entry, which need not be a command.
  bool read(std::size_t command, std::string_view fields, WallTime time, Answer& answer) const {
    Context context = last_context_;
    context.time = Context::at(0, time.value).time;
    return state().read_at(command, fields, context, answer);
  }

  [[nodiscard]] const SupportedVersions& supported_versions() const { return versions_; }
  [[nodiscard]] const AnyMachine& state() const { return state_.state(); }

 private:
  SupportedVersions versions_;
  BoundedState state_;
  /// The context of the last command or upgrade, which is passed to reads. Its index and time stay
  /// 0 until the cluster's snapshot format can store them.
  Context last_context_;
  u64 upgraded_at_ = 0;
};

}  // namespace snowflk::typed
