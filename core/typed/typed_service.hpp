// Replicates a user's type (snowflk/replicated.hpp).
//
// A command is one entry of the log:
//
//   0  version u8    2; the key-value store has 1
//   1  zero u8
//   2  number u16    the command's place in the type
//   4  count u32     1
//   8  zeros
//  16  a record: its key and its value together are the command's fields (snowflk/codec.hpp).
//      Only commands that set a record of the log have a key (StoredAs in any_machine.hpp)
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/kv/service.hpp"
#include "core/typed/bounded.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::typed {

/// One command of a type. Borrows the payload.
struct Call {
  std::size_t command = 0;  // its place in the type
  std::string_view fields;
};
/// Nothing if `payload` is no command, or if `type` has none of this number. Any bytes are allowed.
std::optional<Call> read_call(const AnyType& type, Bytes payload);

/// The words that a client types for it: "add 5". Long ones are cut.
std::string phrase(const AnyType& type, const Call& call);

/// The command that this thread applies or reads for; null: none. If a user's code ends the
/// program, this tells at which command.
const Call* current_call();
/// How many commands this thread has begun to run.
u64 calls_begun();

/// Runs a command on `machine` and appends the reply. False if `call` has not the right fields.
bool apply(Bounded& machine, const Call& call, const Context& context,
           std::vector<std::byte>& reply);
bool read(const AnyMachine& machine, const Call& call, std::vector<std::byte>& reply);

/// Why `type` cannot be served, as a sentence: a command has the name of one of the server's, say.
std::optional<std::string> invalid(const AnyType& type);

/// `type` must outlive it. REQUIRES: !invalid(type).
std::unique_ptr<kv::Service> make_service(const AnyType& type);

}  // namespace snowflk::typed
