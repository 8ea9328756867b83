// The key-value state machine. Keys and values live in the node's `bitcask::Records`; its only
// other replicated state is the watch table. The ops are implemented in ops*.cpp.
#include <algorithm>

#include "core/base/assert.hpp"
#include "core/kv/command.hpp"
#include "core/kv/damage.hpp"
#include "core/kv/ops.hpp"
#include "core/kv/service.hpp"
#include "core/kv/transaction.hpp"
#include "core/machine/limits.hpp"

namespace snowflk::kv {
namespace {

using machine::ApplyStatus;

constexpr u64 kWorkPerRecord = 256;  // See machine::Query::charge_work().

static_assert(kOperandsMax == machine::AdminCommand::kOperandsMax);

/// Whether every value that the command reads is in memory. Requests disk reads for the others.
bool ensure_values_loaded(const CommandContext& call) {
  if (call.command.op() == Op::mget && call.values_exceed_reply_limit()) return true;
  bool all_loaded = true;
  call.command.for_each_read_key(
      [&](Bytes key) { all_loaded = call.state.ensure_loaded(key) && all_loaded; });
  return all_loaded;
}

bool needs_damaged_value(const CommandContext& call) {
  return std::ranges::any_of(read_set_of({&call.command, 1}, call.state.records()),
                             [&](Bytes key) { return call.state.is_damaged(key); });
}

/// Updates `info` for one part of a command: whether it only frees space, needs the current time,
/// or sets a TTL.
void classify_part(const CommandView& part, machine::CommandInfo& info) {
  if (!is_read_only(part) && !part.spec().has(kFreesSpace)) info.frees_space = false;
  if (part.op() == Op::ttl) info.needs_time = info.access == machine::Access::read;
  if (part.has(kAbsoluteExpiry)) info.uses_unix_time = true;
  if (!part.has(kRelativeExpiry)) return;
  const i64 ttl_ms = is_read_only(part) ? 0 : part.operand();
  if (ttl_ms > 0 && (info.shortest_ttl_ms == 0 || ttl_ms < info.shortest_ttl_ms)) {
    info.shortest_ttl_ms = ttl_ms;
  }
}

/// Peeks at the op byte of a command that has not been validated yet.
bool has_opcode(Bytes command, Op op) {
  return command.size() > 1 && static_cast<Op>(command[1]) == op;
}

class KeyValueMachine final : public machine::Machine {
 public:
  [[nodiscard]] machine::CommandInfo classify(Bytes command, u16 version) const override {
    const auto view = decode_command(command, version);
    if (!view) return {};
    const bool is_read = is_read_only(*view) && (view->op() != Op::watch || watches_.is_enabled());
    machine::CommandInfo info{.access = is_read ? machine::Access::read : machine::Access::write,
                              .since = view->since(),
                              .admin_command = admin_command_of(*view),
                              .frees_space = !is_read,
                              .needs = !is_read && view->reads_values()
                                           ? std::optional{view->first().key}
                                           : std::nullopt};
    if (is_transaction(view->op())) {
      for (const CommandView& part : view->parts()) classify_part(part, info);
    } else {
      classify_part(*view, info);
    }
    return info;
  }

  [[nodiscard]] std::vector<Bytes> required_keys(Bytes command,
                                                 const bitcask::Records& records) const override {
    if (!has_opcode(command, Op::exec) && !may_have_indeterminate_keys(records)) return {};
    const auto view = decode_command(command);
    SNOWFLK_ASSERT(view.has_value());
    std::vector<Bytes> needs = read_set_of(view->parts(), records);
    u64 bytes = 0;
    for (const Bytes key : needs) bytes += records.find(key).location.length;
    // A transaction that is far too large will fail without reading.
    if (needs.size() > kTransactionReadKeysMax || bytes > 2 * kTransactionBytesMax) needs.clear();
    return needs;
  }

  ApplyStatus apply(Bytes command, u16 version, machine::Change& state) override {
    const auto view = decode_command(command, version);
    if (!view) return ApplyStatus::malformed;
    state.charge_work(view->count() * kWorkPerRecord);
    const Op op = view->op();
    if (op == Op::scan || op == Op::keys || op == Op::randomkey) return ApplyStatus::malformed;
    if (op == Op::exec_ro) return ApplyStatus::malformed;
    if (op == Op::exec) return run_transaction(view->parts(), state, watches_);
    if (op == Op::watch) watches_.begin();
    if (op == Op::replace_member) state.admin_command(*admin_command_of(*view));
    StoredKeys keys{state, watches_, bulk_keys_};
    const CommandContext call{*view, keys, state};
    const bool is_ready = ensure_values_loaded(call);
    if ((!is_ready || may_have_indeterminate_keys(state.records())) && needs_damaged_value(call)) {
      run_with_corrupt_value(*view, state, watches_);
      return ApplyStatus::done;
    }
    if (!is_ready) return ApplyStatus::needs_disk_read;
    run(call);
    return ApplyStatus::done;
  }

  [[nodiscard]] ApplyStatus read(Bytes command, const machine::Query& state) const override {
    const auto view = decode_command(command);
    SNOWFLK_ASSERT(view && is_read_only(*view));
    state.charge_work(view->count() * kWorkPerRecord);
    if (view->op() == Op::exec_ro) return read_transaction(view->parts(), state, watches_);
    StoredKeys keys{state};
    const CommandContext call{*view, keys, state};
    if (!ensure_values_loaded(call)) return ApplyStatus::needs_disk_read;
    run(call);
    return ApplyStatus::done;
  }

  void set_bounds(const NodeBounds& bounds) override {
    watches_.set_bound(bounds.changed_keys_max);
    bulk_keys_ = bounds.bulk_keys;
  }
  void set_secret(u64 secret) override { watches_.set_secret(secret); }
  void on_protocol_version_activated(u16 version) override {
    if (version >= WatchTable::kExactTrackingMinVersion) watches_.enable_exact_tracking();
  }

  void save(std::vector<std::byte>& out) const override { watches_.save(out); }
  [[nodiscard]] u64 saved_bytes() const override { return watches_.saved_bytes(); }
  [[nodiscard]] machine::LoadResult load(Bytes snapshot) override {
    return watches_.load(snapshot) ? machine::LoadResult{} : Machine::load(snapshot);
  }

  [[nodiscard]] std::unique_ptr<machine::Machine> clone() const override {
    return std::make_unique<KeyValueMachine>(*this);
  }

 private:
  WatchTable watches_;
  u64 bulk_keys_ = kProductionBounds.bulk_keys;
};

class KeyValueType final : public Service {
 public:
  [[nodiscard]] std::string_view name() const override { return "the key-value store"; }
  [[nodiscard]] const CommandTable& commands() const override { return command_table(); }
  [[nodiscard]] std::unique_ptr<machine::Machine> make() const override {
    return std::make_unique<KeyValueMachine>();
  }

 private:
  std::expected<void, CommandError> encode_machine_command(
      std::span<const Bytes> args, std::vector<std::byte>& out) const override {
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

}  // namespace snowflk::kv
