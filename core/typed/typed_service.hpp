// Adapts a user-defined type (snowflk/replicated.hpp) to the node's state machine interface, so
// that it runs in the same server and simulator as the key-value store. versioned.hpp adds
// upgrades, and bounded.hpp a size limit. Both depend only on the log, so replicas agree.
//
// Each command is one log entry:
//
//   0  version u8    2; the key-value store has 1
//   1  zero u8
//   2  number u16    the index in the type's command list
//   4  count u32     1
//   8  needs u32     the minimum type version for this command and its fields; 0 means 1
//  12  zeros
//  16  a record: its key and its value together are the command's fields (snowflk/codec.hpp).
//      Only commands of disk-backed types have a key (StoredAs in any_machine.hpp)
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/kv/service.hpp"
#include "core/typed/versioned.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::typed {

/// A decoded command of a user-defined type. Borrows the payload.
struct Call {
  std::size_t command = 0;  // index in the type's command list
  std::string_view fields;
  u32 min_type_version = 1;
};
/// Decodes untrusted bytes. Returns nullopt if they are malformed or name an unknown command.
std::optional<Call> decode_call(const AnyType& type, Bytes payload);

/// Formats a command as a client would type it, such as "add 5". Truncates long arguments.
std::string phrase(const AnyType& type, const Call& call);

/// Tracks the executing command, so that a crash or a hang in user code can be attributed to it.
struct RunningCommand {
  const Call* call = nullptr;      // null if no command is executing
  u64 begun = 0;                   // the number of commands started so far
  u64 index = 0;                   // the command's log index; 0 for a read
  u32 upgrade_target_version = 0;  // the target version while upgrade() runs, otherwise 0
};

/// Executes a command on `machine` and appends the reply. Returns false if its fields do not
/// decode. If it needs a newer type version, apply() returns false and read() replies with an
/// error. `running` may be null. `time` is that of the last applied entry.
bool apply(VersionedState& machine, const Call& call, const Context& context, u16 protocol_version,
           std::vector<std::byte>& reply, RunningCommand* running);
bool read(const VersionedState& machine, const Call& call, WallTime time,
          std::vector<std::byte>& reply, RunningCommand* running);

/// Returns an error message if `type` is unusable, for example if a command name is reserved.
std::optional<std::string> invalid(const AnyType& type);

/// `type` and `running` must outlive the service. Nodes that share a `running` must run on one
/// thread. REQUIRES: `type` passes `invalid()` without an error.
std::unique_ptr<kv::Service> make_service(const AnyType& type, RunningCommand* running = nullptr);

}  // namespace snowflk::typed
