// A command as bytes: the payload of a log entry, and what one node forwards to another.
//
// A header of 16 bytes, then records as bitcask/format/record.hpp lays them out, each on a multiple
// of 8. A record can be read alone from the log: a value lives where its command was written.
//
//   0  version u8    1
//   1  op u8
//   2  flags u16
//   4  count u32     of records
//   8  operand i64   the first operand; 0 if the op has none, but the time of a set with kTimed
//  16  records       the keys, each with its value if the op brings values;
//                    then, without a key: of a set with kIfEqual, the value to compare with;
//                    then, without a key: the second and further operands, an i64 each
//
// The records of a transaction are those of its parts. Each part begins with a record without a
// key, whose value is the header of that part.
#pragma once

#include <expected>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/kv/command_table.hpp"
#include "core/kv/op.hpp"
#include "core/machine/limits.hpp"
#include "core/machine/machine.hpp"

namespace snowflk::kv {

inline constexpr u8 kCommandVersion = 1;
inline constexpr u32 kCommandHeaderBytes = 16;

/// Encodes the command that a client calls, and appends it to `out`. `args`: its name and its
/// arguments. Errors are worded as in Redis. A command of the connection, such as PING, is an error
/// here, too. After an error `out` is unchanged. REQUIRES: args is not empty, the size of `out` is
/// a multiple of 8.
std::expected<Op, CommandError> encode_command(std::span<const Bytes> args,
                                               std::vector<std::byte>& out);
/// The same with words of text, for tests and tools.
std::expected<Op, CommandError> encode_command(std::span<const std::string_view> args,
                                               std::vector<std::byte>& out);

/// Encodes a command that deletes the keys `deleted` and then sets those of `pairs`: a key, its
/// value, a key ... No client can call it by a name. REQUIRES: there is a key, the size of `out` is
/// a multiple of 8.
std::expected<Op, CommandError> encode_del_mset(std::span<const Bytes> deleted,
                                                std::span<const Bytes> pairs,
                                                std::vector<std::byte>& out);

/// Why bytes are no command.
enum class CommandFault : u8 {
  too_short,
  too_long,
  version,
  op,
  flags,
  shape,   // the records or the operands are not those that the op has
  record,  // a record is broken, or its CRC is wrong
  limit,   // a key or a value is too large
};
std::string_view name_of(CommandFault fault);

/// One record of a command. `offset` counts from the start of the payload; `length` is the whole
/// record's, so that it can be read alone.
struct CommandRecord {
  u32 offset = 0;
  u32 length = 0;
  Bytes key;
  Bytes value;
};

/// A command whose bytes were checked. Borrows the payload.
class CommandView {
 public:
  [[nodiscard]] Op op() const { return op_; }
  [[nodiscard]] const OpSpec& spec() const { return spec_of(op_); }
  [[nodiscard]] u16 flags() const { return flags_; }
  [[nodiscard]] bool has(u16 flag) const { return (flags_ & flag) != 0; }
  /// The number of all records, and of those that have a key.
  [[nodiscard]] u32 count() const { return count_; }
  [[nodiscard]] u32 key_count() const { return key_count_; }
  /// REQUIRES: at < spec().operands, or at == 0.
  [[nodiscard]] i64 operand(u32 at = 0) const;
  [[nodiscard]] Bytes payload() const { return payload_; }
  /// The first version that knows the op with these flags.
  [[nodiscard]] u16 since() const {
    return has(kTimed | kKeepsDeadline) ? kDeadlinesSince : spec().since;
  }
  /// Whether the machine must know which values its keys have now.
  [[nodiscard]] bool sees_values() const {
    return spec().has(kSeesValues) || has(kReturnOld | kIfEqual);
  }
  /// The commands and preconditions of a transaction; any other command is its own only part.
  [[nodiscard]] std::vector<CommandView> parts() const;

  /// Calls visit(CommandRecord) for each record, in order.
  template <class Visit>
  void for_each_record(Visit&& visit) const {
    visit_records(count_, visit);
  }
  /// The same for the records that have a key: they come first.
  template <class Visit>
  void for_each_key(Visit&& visit) const {
    visit_records(key_count_, visit);
  }
  /// Calls visit(Bytes key) for each key whose value it sees.
  template <class Visit>
  void for_each_seen_key(Visit&& visit) const {
    if (!sees_values()) return;
    visit_records(spec().keys == Keys::two ? 1 : key_count_,
                  [&](const CommandRecord& record) { visit(record.key); });
  }
  /// REQUIRES: count() > 0.
  [[nodiscard]] CommandRecord first() const { return record_at(records_at_); }
  /// REQUIRES: count() > 1.
  [[nodiscard]] CommandRecord second() const { return record_at(next_record(first())); }

 private:
  friend std::expected<CommandView, CommandFault> decode_command(Bytes payload, u16 version);
  std::optional<CommandFault> read_header(Bytes payload, u32 offset, u16 version);
  std::optional<CommandFault> read_records(const OpSpec& spec);
  std::optional<CommandFault> read_parts(std::vector<CommandView>& parts) const;
  [[nodiscard]] CommandRecord record_at(u32 offset) const;
  [[nodiscard]] static u32 next_record(const CommandRecord& record);
  template <class Visit>
  void visit_records(u32 count, Visit&& visit) const {
    u32 at = records_at_;
    for (u32 i = 0; i < count; ++i) {
      const CommandRecord record = record_at(at);
      visit(record);
      at = next_record(record);
    }
  }

  Bytes payload_;
  Bytes further_operands_;
  i64 operand_ = 0;
  u32 records_at_ = 0;  // in the payload
  u32 end_ = 0;
  u32 count_ = 0;
  u32 key_count_ = 0;
  u16 flags_ = 0;
  Op op_ = Op::get;
};

/// Checks `payload`, which may be any bytes of a peer or of a file: version, op, flags, records,
/// bounds, and the CRC of each record. `version`: a reader of this version lacks the ops that came
/// later.
std::expected<CommandView, CommandFault> decode_command(Bytes payload, u16 version = UINT16_MAX);

/// Whether `command` changes nothing: it is answered through ReadIndex and needs no log entry.
[[nodiscard]] inline bool is_read_only(const CommandView& command) {
  return !command.spec().has(kChanges);
}

/// What `command` orders the node to do; nothing if it is an ordinary command.
std::optional<machine::AdminCommand> order_of(const CommandView& command);

}  // namespace snowflk::kv
