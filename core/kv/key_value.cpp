// The key-value store as a state machine: the commands of command_table.hpp. All its state is in
// the node's records. ops.cpp has what each command does.
#include "core/base/assert.hpp"
#include "core/kv/command.hpp"
#include "core/kv/ops.hpp"
#include "core/kv/service.hpp"
#include "core/machine/limits.hpp"

namespace snowflk::kv {
namespace {

using machine::ApplyStatus;

static_assert(kOperandsMax == machine::AdminCommand::kOperandsMax);

class KeyValue final : public machine::Machine {
 public:
  [[nodiscard]] machine::CommandInfo judge(Bytes command, u16 version) const override {
    const auto view = decode_command(command, version);
    if (!view) return {};
    const bool reads = is_read_only(*view);
    return {
        .access = reads ? machine::Access::read : machine::Access::write,
        .since = view->spec().since,
        .order = order_of(*view),
        .frees = view->spec().has(kFrees),
        .needs = !reads && sees_values(*view) ? std::optional{view->first().key} : std::nullopt};
  }

  ApplyStatus apply(Bytes command, u16 version, machine::Change& state) override {
    const auto view = decode_command(command, version);
    if (!view) return ApplyStatus::malformed;
    Change change{*view, state};
    if (change.has_values()) {
      run(change);
    } else if (change.needs_damaged_value()) {
      run_without_value(change);
    } else {
      return ApplyStatus::waits;
    }
    return ApplyStatus::done;
  }

  [[nodiscard]] ApplyStatus read(Bytes command, const machine::Query& state) const override {
    const auto view = decode_command(command);
    SNOWFLK_ASSERT(view && is_read_only(*view));
    const Query query{*view, state};
    if (!query.has_values()) return ApplyStatus::waits;
    run(query);
    return ApplyStatus::done;
  }

  [[nodiscard]] std::unique_ptr<machine::Machine> clone() const override {
    return std::make_unique<KeyValue>(*this);
  }
};

class KeyValueType final : public Service {
 public:
  [[nodiscard]] std::string_view name() const override { return "the key-value store"; }
  [[nodiscard]] const CommandTable& commands() const override { return command_table(); }
  [[nodiscard]] std::unique_ptr<machine::Machine> make() const override {
    return std::make_unique<KeyValue>();
  }

 private:
  std::expected<void, CommandError> encode_own(std::span<const Bytes> args,
                                               std::vector<std::byte>& out) const override {
    const auto encoded = encode_command(args, out);
    if (!encoded) return std::unexpected{encoded.error()};
    return {};
  }
};

}  // namespace

const Service& key_value_type() {
  static const KeyValueType kType;
  return kType;
}

bool Query::values_exceed_reply() const {
  u64 bytes = machine::ReplyWriter::kArrayHeadBytes;
  command.for_each_key([&](const CommandRecord& record) {
    bytes += machine::ReplyWriter::kBulkHeadBytes + state_.value_bytes_at_least(record.key);
  });
  return bytes > machine::kReplyBytesMax;
}

bool Query::has_values() const {
  if (!sees_values(command)) return true;
  if (command.key_count() > 1 && values_exceed_reply()) return true;
  bool all = true;
  command.for_each_key(
      [&](const CommandRecord& record) { all = state_.at_hand(record.key) && all; });
  return all;
}

bool Query::needs_damaged_value() const {
  bool any = false;
  command.for_each_key(
      [&](const CommandRecord& record) { any = any || state_.is_damaged(record.key); });
  return any;
}

}  // namespace snowflk::kv
