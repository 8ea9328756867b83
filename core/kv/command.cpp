// Parses and validates encoded commands, which come from a log entry or from a peer.
#include "core/kv/command.hpp"

#include <optional>

#include "core/base/assert.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/bitcask/io/layout.hpp"

namespace snowflk::kv {
// The store skips `kPayloadPrefixBytes` to find the records in a log entry, so the command header
// must have exactly that size.
static_assert(kCommandHeaderBytes == bitcask::kPayloadPrefixBytes);
namespace {

bool flags_are_valid(const OpSpec& spec, u16 flags) {
  if ((flags & ~spec.flags) != 0) return false;
  const u16 condition = flags & (kIfAbsent | kIfPresent | kIfEqual);
  if ((condition & (condition - 1)) != 0) return false;  // More than one of NX, XX and IFEQ.
  const u16 expiry_flags = flags & (kHasExpiry | kKeepTtl);
  if ((expiry_flags & (expiry_flags - 1)) != 0) return false;
  return (flags & kReturnInteger) == 0 || flags == (kIfAbsent | kReturnInteger);
}

bool key_count_is_valid(const OpSpec& spec, u32 count) {
  switch (spec.keys) {
    case KeyArity::none: return count == 0;
    case KeyArity::one: return count == 1;
    case KeyArity::two: return count == 2;
    case KeyArity::many: return count >= 1;
  }
  return false;
}

/// Reads and validates the records of a payload in order.
class RecordReader {
 public:
  explicit RecordReader(Bytes rest) : rest_(rest) {}

  std::optional<CommandDecodeError> read_key_records(u32 count, bool with_values) {
    for (u32 i = 0; i < count; ++i) {
      const auto record = read_next_record();
      if (!record) return record.error();
      if (!with_values && !record->value.empty()) return CommandDecodeError::shape;
    }
    return std::nullopt;
  }
  /// Takes a record that must have no key, and returns its value.
  std::expected<Bytes, CommandDecodeError> read_keyless_record() {
    const auto record = read_next_record();
    if (!record) return std::unexpected(record.error());
    if (!record->key.empty()) return std::unexpected(CommandDecodeError::shape);
    return record->value;
  }
  [[nodiscard]] std::size_t bytes_left() const { return rest_.size(); }

 private:
  std::expected<bitcask::RecordView, CommandDecodeError> read_next_record() {
    const auto record = bitcask::decode_record(rest_);
    if (!record) return std::unexpected(CommandDecodeError::record);
    if (record->key.size() > machine::kKeyBytesMax) {
      return std::unexpected(CommandDecodeError::limit);
    }
    if (record->value.size() > machine::kValueBytesMax) {
      return std::unexpected(CommandDecodeError::limit);
    }
    rest_ = rest_.subspan(record->bytes);
    return *record;
  }

  Bytes rest_;
};

}  // namespace

std::string_view name_of(CommandDecodeError fault) {
  switch (fault) {
    case CommandDecodeError::too_short: return "too_short";
    case CommandDecodeError::too_long: return "too_long";
    case CommandDecodeError::version: return "version";
    case CommandDecodeError::op: return "op";
    case CommandDecodeError::flags: return "flags";
    case CommandDecodeError::shape: return "shape";
    case CommandDecodeError::record: return "record";
    case CommandDecodeError::limit: return "limit";
  }
  return "?";
}

i64 CommandView::operand(u32 at) const {
  if (at == 0) return operand_;
  SNOWFLK_ASSERT(at < spec().operands);
  return bitcask::load_le<i64>(extra_operands_.data() + (at - 1) * sizeof(i64));
}

CommandRecord CommandView::record_at(u32 offset) const {
  SNOWFLK_ASSERT(offset + bitcask::kRecordHeaderBytes <= payload_.size());
  const std::byte* at = payload_.data() + offset;
  const u32 key_bytes = bitcask::load_le<u32>(at + 4);
  const u32 value_bytes = bitcask::load_le<u32>(at + 8);
  const u32 key_offset = offset + bitcask::kRecordHeaderBytes;
  SNOWFLK_ASSERT(u64{key_offset} + key_bytes + value_bytes <= payload_.size());
  return CommandRecord{.offset = offset,
                       .length = bitcask::record_bytes(key_bytes, value_bytes),
                       .key = payload_.subspan(key_offset, key_bytes),
                       .value = payload_.subspan(key_offset + key_bytes, value_bytes)};
}

u32 CommandView::next_record(const CommandRecord& record) { return record.offset + record.length; }

std::expected<CommandView, CommandDecodeError> decode_command(Bytes payload, u16 version) {
  if (payload.size() < kCommandHeaderBytes) return std::unexpected(CommandDecodeError::too_short);
  if (payload.size() > machine::kCommandBytesMax) {
    return std::unexpected(CommandDecodeError::too_long);
  }
  CommandView view;
  if (const auto fault = view.read_header(payload, 0, version)) return std::unexpected(*fault);
  if (view.spec().has(kOnlyInTransaction)) return std::unexpected(CommandDecodeError::op);
  if (is_transaction(view.op_)) {
    std::vector<CommandView> parts;
    if (const auto fault = view.decode_transaction_parts(parts)) return std::unexpected(*fault);
    return view;
  }
  if (const auto fault = view.read_records(view.spec())) return std::unexpected(*fault);
  if (view.end_ != payload.size()) return std::unexpected(CommandDecodeError::shape);
  return view;
}

std::optional<CommandDecodeError> CommandView::read_header(Bytes payload, u32 offset, u16 version) {
  SNOWFLK_ASSERT(offset + kCommandHeaderBytes <= payload.size());
  const std::byte* at = payload.data() + offset;
  if (machine::command_format_version(at[0]) != kCommandVersion) return CommandDecodeError::version;
  const OpSpec* const spec = find_op(static_cast<Op>(at[1]));
  if (spec == nullptr || spec->since > version) return CommandDecodeError::op;
  payload_ = payload;
  records_offset_ = offset + kCommandHeaderBytes;
  op_ = spec->op;
  flags_ = bitcask::load_le<u16>(at + 2);
  count_ = bitcask::load_le<u32>(at + 4);
  operand_ = bitcask::load_le<i64>(at + 8);
  if (!flags_are_valid(*spec, flags_) || since() > version) return CommandDecodeError::flags;
  if (spec->operands == 0 && !has(kHasExpiry) && operand_ != 0) return CommandDecodeError::shape;
  return std::nullopt;
}

std::optional<CommandDecodeError> CommandView::decode_transaction_parts(
    std::vector<CommandView>& parts) const {
  SNOWFLK_ASSERT(is_transaction(op_));
  SNOWFLK_ASSERT(parts.empty());
  u64 records = 0;
  for (u32 at = records_offset_; at < payload_.size(); at = parts.back().end_) {
    const auto header = RecordReader{payload_.subspan(at)}.read_keyless_record();
    if (!header) return header.error();
    if (header->size() != kCommandHeaderBytes) return CommandDecodeError::shape;
    CommandView& part = parts.emplace_back();
    // since() ignores the parts, so reject any part that is newer than the transaction op itself.
    if (const auto fault = part.read_header(payload_, at + bitcask::kRecordHeaderBytes, since())) {
      return fault;
    }
    if (part.spec().has(kNotInTransaction)) return CommandDecodeError::op;
    if (op_ == Op::exec_ro && !is_read_only(part)) return CommandDecodeError::op;
    if (const auto fault = part.read_records(part.spec())) return fault;
    SNOWFLK_ASSERT(part.end_ > at);
    records += 1 + u64{part.count_};
  }
  if (records != count_) return CommandDecodeError::shape;
  return std::nullopt;
}

std::vector<CommandView> CommandView::parts() const {
  if (!is_transaction(op_)) return {*this};
  std::vector<CommandView> parts;
  const auto fault = decode_transaction_parts(parts);
  SNOWFLK_ASSERT(!fault);
  return parts;
}

std::optional<machine::AdminCommand> admin_command_of(const CommandView& command) {
  using Kind = machine::AdminCommand::Kind;
  const bool is_replace_member = command.op() == Op::replace_member;
  if (!is_replace_member && command.op() != Op::give_up) return std::nullopt;
  machine::AdminCommand admin_command{.kind =
                                          is_replace_member ? Kind::replace_member : Kind::give_up};
  for (u32 at = 0; at < command.spec().operands; ++at) {
    admin_command.operands[at] = command.operand(at);
  }
  return admin_command;
}

/// Validates the records, and sets `end_` to the offset after the last one.
std::optional<CommandDecodeError> CommandView::read_records(const OpSpec& spec) {
  SNOWFLK_ASSERT(!is_transaction(op_));
  SNOWFLK_ASSERT(records_offset_ <= payload_.size());
  const bool has_expected_value = has(kIfEqual);
  const u32 extra_operand_count = spec.operands > 1 ? spec.operands - 1 : 0;
  const u32 keyless_records = (has_expected_value ? 1U : 0U) + (extra_operand_count > 0 ? 1U : 0U);
  if (count_ < keyless_records) return CommandDecodeError::shape;
  key_count_ = count_ - keyless_records;
  if (!key_count_is_valid(spec, key_count_)) return CommandDecodeError::shape;

  RecordReader records(payload_.subspan(records_offset_));
  const i64 deletions = op_ == Op::del_mset ? operand_ : 0;
  if (deletions < 0 || deletions > key_count_) return CommandDecodeError::shape;
  if (const auto fault = records.read_key_records(static_cast<u32>(deletions), false)) return fault;
  const u32 non_deleted_keys = key_count_ - static_cast<u32>(deletions);
  if (const auto fault = records.read_key_records(non_deleted_keys, spec.has(kCarriesValues))) {
    return fault;
  }
  if (has_expected_value) {
    if (const auto expected = records.read_keyless_record(); !expected) return expected.error();
  }
  if (extra_operand_count > 0) {
    const auto operands = records.read_keyless_record();
    if (!operands) return operands.error();
    if (operands->size() != extra_operand_count * sizeof(i64)) return CommandDecodeError::shape;
    extra_operands_ = *operands;
  }
  end_ = static_cast<u32>(payload_.size() - records.bytes_left());
  return std::nullopt;
}

}  // namespace snowflk::kv
