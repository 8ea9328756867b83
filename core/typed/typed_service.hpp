// Replicates a user's type (snowflk/replicated.hpp).
//
// A command is one entry of the log:
//
//   0  version u8    2; the key-value store has 1
//   1  zero u8
//   2  number u16    the command's place in the type
//   4  count u32     1
//   8  needs u32     the first version of the type that has the command with these fields; 0: 1
//  12  zeros
//  16  a record: its key and its value together are the command's fields (snowflk/codec.hpp).
//      Only commands that set a record of the log have a key (StoredAs in any_machine.hpp)
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/kv/service.hpp"
#include "core/typed/versioned.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::typed {

/// One command of a type. Borrows the payload.
struct Call {
  std::size_t command = 0;  // its place in the type
  std::string_view fields;
  u32 needs = 1;  // the version of the type
};
/// Nothing if `payload` is no command, or if `type` has none of this number. Any bytes are allowed.
std::optional<Call> read_call(const AnyType& type, Bytes payload);

/// The words that a client types for it: "add 5". Long ones are cut.
std::string phrase(const AnyType& type, const Call& call);

/// If a user's code ends the program or never returns, this tells at which command.
struct Running {
  const Call* call = nullptr;  // null: no command runs
  u64 begun = 0;               // how many commands have begun
  u64 index = 0;               // of its entry; 0: it only reads
  u32 upgrades_to = 0;         // Instead of a command, upgrade() runs for this version.
};

/// Runs a command on `machine` and appends the reply. False if `call` has not the right fields.
/// `running` may be null. For a command of a later version, apply() returns false, and read()
/// answers with an error.
bool apply(Versioned& machine, const Call& call, const Context& context,
           std::vector<std::byte>& reply, Running* running);
bool read(const Versioned& machine, const Call& call, std::vector<std::byte>& reply,
          Running* running);

/// Why `type` cannot be served, as a sentence: a command has the name of one of the server's, say.
std::optional<std::string> invalid(const AnyType& type);

/// `type` and `running` must outlive it. Nodes that share a `running` must share a thread.
/// REQUIRES: !invalid(type).
std::unique_ptr<kv::Service> make_service(const AnyType& type, Running* running = nullptr);

}  // namespace snowflk::typed
