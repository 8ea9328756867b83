#include "core/typed/typed_machine.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/bitcask/io/layout.hpp"
#include "core/kv/command.hpp"
#include "core/machine/reply.hpp"
#include "core/typed/reply_encoder.hpp"

namespace snowflk::typed {
namespace {

/// Publishes the executing command in `RunningCommand` for the duration of a scope.
class RunningCommandScope {
 public:
  RunningCommandScope(RunningCommand command_state, RunningCommand* running) : running_(running) {
    if (running_ == nullptr) return;
    command_state.begun = running_->begun + 1;
    *running_ = command_state;
  }
  ~RunningCommandScope() {
    if (running_ != nullptr) *running_ = {.begun = running_->begun};
  }
  RunningCommandScope(const RunningCommandScope&) = delete;
  RunningCommandScope& operator=(const RunningCommandScope&) = delete;

 private:
  RunningCommand* running_;
};

/// Decodes an admin command such as RAFT.REPLACE. These use the key-value encoding for all types.
std::optional<kv::CommandView> decode_admin_command(Bytes payload, u16 version) {
  const auto command = kv::decode_command(payload, version);
  if (!command || !kv::admin_command_of(*command)) return std::nullopt;
  return *command;
}

/// The minimum type version for `payload`, or 0 if it is not a command of a user-defined type.
u32 required_type_version(Bytes payload) {
  if (payload.size() <= bitcask::kPayloadPrefixBytes || payload[1] != std::byte{0} ||
      machine::command_format_version(payload[0]) != kTypedCommandFormat) {
    return 0;
  }
  return std::max(bitcask::load_le<u32>(payload.data() + kTypeVersionOffset), 1U);
}

class TypedMachine final : public machine::Machine {
 public:
  TypedMachine(const SupportedVersions& supported_versions, RunningCommand* running,
               std::vector<AppliedCall>* applied)
      : type_(supported_versions.type()),
        running_(running),
        applied_calls_(applied),
        state_(supported_versions) {}

  [[nodiscard]] machine::CommandInfo classify(Bytes command, u16 version) const override {
    if (const auto admin_command = decode_admin_command(command, version)) {
      return {.access = machine::Access::write,
              .since = admin_command->spec().since,
              .admin_command = kv::admin_command_of(*admin_command)};
    }
    const SupportedVersions& supported_versions = state_.supported_versions();
    const u32 min_type_version =
        std::max(required_type_version(command), supported_versions.oldest());
    if (min_type_version > supported_versions.newest()) {
      return {.access = machine::Access::write, .type_version = min_type_version};
    }
    const auto call = decode_call(type_, command);
    if (!call) return {};
    const bool reads = type_.commands()[call->command].reads;
    return {.access = reads ? machine::Access::read : machine::Access::write,
            .frees_space = type_.commands()[call->command].stored == StoredAs::erase,
            .type_version = min_type_version,
            .needs_time = type_.commands()[call->command].reads_time,
            .shortest_ttl_ms = type_.commands()[call->command].begins_span ? 1 : 0};
  }

  machine::ApplyStatus apply(Bytes command, u16 version, machine::Change& change) override {
    if (const auto admin_command = decode_admin_command(command, version)) {
      change.admin_command(*kv::admin_command_of(*admin_command));
      change.reply.ok();
      return machine::ApplyStatus::done;
    }
    if (const SupportedVersions& supported_versions = state_.supported_versions();
        !supported_versions.has(state_.version())) {
      change.reply.error(machine::ErrorKind::command,
                         "the entry is a command of " +
                             supported_versions.unsupported_version_text(state_.version()));
      return machine::ApplyStatus::fatal;
    }
    const auto call = decode_call(type_, command);
    if (!call) return machine::ApplyStatus::malformed;
    Context context = Context::at(change.index().value, change.time().value);
    context.version = state_.version();
    const std::size_t reply_offset = change.reply.position();
    const machine::ApplyStatus status = run(*call, context, change);
    if (applied_calls_ != nullptr && status == machine::ApplyStatus::done) {
      const Bytes reply = change.reply.since(reply_offset);
      applied_calls_->push_back({.context = context,
                                 .command = call->command,
                                 .fields = std::string{call->fields},
                                 .reply = {reply.begin(), reply.end()}});
    }
    return status;
  }

  [[nodiscard]] machine::ApplyStatus read(Bytes command,
                                          const machine::Query& query) const override {
    const auto call = decode_call(type_, command);
    SNOWFLK_ASSERT(call.has_value());
    if (is_disk_backed(*call)) return run_disk_backed(*call, query, nullptr);
    if (!typed::read(state_, *call, query.records().expiries().time(), query.reply.buffer(),
                     running_)) {
      query.reply.error(machine::ErrorKind::command, machine::kMalformedText);
    }
    return machine::ApplyStatus::done;
  }

  [[nodiscard]] std::unique_ptr<machine::Machine> clone() const override {
    return std::make_unique<TypedMachine>(*this);
  }
  void set_bounds(const NodeBounds& bounds) override { state_.set_bound(bounds.state_bytes_max); }
  void on_protocol_version_activated(u16 version) override {
    state_.on_protocol_version_activated(version);
  }
  [[nodiscard]] u32 type_version() const override { return state_.version(); }
  [[nodiscard]] LogIndex upgraded_at() const override { return state_.upgraded_at(); }
  [[nodiscard]] machine::LoadResult switch_type(const machine::TypeSwitch& type_switch,
                                                const machine::EntryMetadata& head) override {
    const RunningCommandScope running_scope{{.upgrade_target_version = type_switch.version},
                                            running_};
    return state_.switch_to(type_switch, Context::at(head.index.value, head.time.value));
  }

  void save(std::vector<std::byte>& out) const override { append(&VersionedState::save, out); }
  [[nodiscard]] u64 saved_bytes() const override { return state_.saved_bytes(); }
  [[nodiscard]] machine::LoadResult load(Bytes saved) override {
    return state_.load(as_text(saved));
  }
  [[nodiscard]] machine::LoadResult load_from_positional_format(Bytes saved) override {
    return state_.load_from_positional_format(as_text(saved));
  }
  [[nodiscard]] const AnyMachine* typed() const override { return &state_.state(); }

 private:
  void append(void (VersionedState::*save_method)(std::string&) const,
              std::vector<std::byte>& out) const {
    std::string bytes;
    (state_.*save_method)(bytes);
    const Bytes saved = as_bytes(bytes);
    out.insert(out.end(), saved.begin(), saved.end());
  }

  machine::ApplyStatus run(const Call& call, const Context& context, machine::Change& change) {
    if (is_disk_backed(call)) return run_disk_backed(call, change, &change);
    const bool done = typed::apply(state_, call, context, change.protocol_version(),
                                   change.reply.buffer(), running_);
    return done ? machine::ApplyStatus::done : machine::ApplyStatus::malformed;
  }

  [[nodiscard]] bool is_disk_backed(const Call& call) const {
    return type_.commands()[call.command].stored != StoredAs::nothing;
  }

  /// Executes a command of a disk-backed type against the records. `change` is null for a read.
  machine::ApplyStatus run_disk_backed(const Call& call, const machine::Query& query,
                                       machine::Change* change) const {
    const Bytes key = as_bytes(call.fields).first(type_.key_bytes(call.command, call.fields));
    const Bytes value = as_bytes(call.fields).subspan(key.size());
    switch (type_.commands()[call.command].stored) {
      case StoredAs::put:
        if (change == nullptr) break;
        change->put(bitcask::kPayloadPrefixBytes, bitcask::record_bytes(key.size(), value.size()),
                    key, value);
        return query.reply.ok(), machine::ApplyStatus::done;
      case StoredAs::erase:
        if (change == nullptr) break;
        return query.reply.integer(change->erase(key) ? 1 : 0), machine::ApplyStatus::done;
      case StoredAs::get: {
        if (!query.ensure_loaded(key)) return machine::ApplyStatus::needs_disk_read;
        const auto stored_value = query.value_of(key);
        if (!stored_value) return query.reply.nil(), machine::ApplyStatus::done;
        ReplyEncoder answer{query.reply.buffer()};
        const bool is_decoded = type_.answer_value(as_text(*stored_value), answer);
        answer.finish();
        if (!is_decoded) {
          query.reply.error(machine::ErrorKind::command, "ERR the value has another type");
        }
        return machine::ApplyStatus::done;
      }
      case StoredAs::exists:
        return query.reply.integer(query.has(key) ? 1 : 0), machine::ApplyStatus::done;
      case StoredAs::size:
        return query.reply.integer(static_cast<i64>(query.size())), machine::ApplyStatus::done;
      case StoredAs::nothing: break;
    }
    return machine::ApplyStatus::malformed;
  }

  const AnyType& type_;
  RunningCommand* running_;
  std::vector<AppliedCall>* applied_calls_;  // may be null
  VersionedState state_;
};

}  // namespace

std::optional<Call> decode_call(const AnyType& type, Bytes payload) {
  constexpr std::size_t kCommandHeaderSize = bitcask::kPayloadPrefixBytes;
  const u32 min_type_version = required_type_version(payload);
  if (min_type_version == 0) return std::nullopt;
  const u16 number = bitcask::load_le<u16>(payload.data() + 2);
  const bool is_known = number < type.commands().size();
  const bool has_one_record = bitcask::load_le<u32>(payload.data() + 4) == 1;
  if (!is_known || !has_one_record || bitcask::load_le<u32>(payload.data() + 12) != 0) {
    return std::nullopt;
  }
  const auto record = bitcask::decode_record(payload.subspan(kCommandHeaderSize));
  if (!record || record->bytes != payload.size() - kCommandHeaderSize) return std::nullopt;
  // The record's key and value are contiguous, and together form the fields.
  const std::string_view fields = as_text(payload.subspan(
      kCommandHeaderSize + bitcask::kRecordHeaderBytes, record->key.size() + record->value.size()));
  if (record->key.size() != type.key_bytes(number, fields)) return std::nullopt;
  return Call{.command = number, .fields = fields, .min_type_version = min_type_version};
}

bool apply(VersionedState& machine, const Call& call, const Context& context, u16 protocol_version,
           std::vector<std::byte>& reply, RunningCommand* running) {
  // The leader rejects commands of a newer type version until the cluster has upgraded.
  if (call.min_type_version > machine.version()) return false;
  const RunningCommandScope running_scope{{.call = &call, .index = context.index}, running};
  ReplyEncoder answer{reply, protocol_version >= kFailedPrefixMinVersion};
  if (!machine.apply(call.command, call.fields, context, answer)) return false;
  answer.finish();
  return true;
}

bool read(const VersionedState& machine, const Call& call, WallTime time,
          std::vector<std::byte>& reply, RunningCommand* running) {
  const RunningCommandScope running_scope{{.call = &call}, running};
  ReplyEncoder answer{reply};
  if (const u32 min_type_version =
          std::max(call.min_type_version, machine.supported_versions().oldest());
      min_type_version > machine.version()) {
    answer.error("this command needs version " + std::to_string(min_type_version) +
                 " of the type, which begins when all members have it");
    return true;
  }
  if (!machine.read(call.command, call.fields, time, answer)) return false;
  answer.finish();
  return true;
}

std::unique_ptr<machine::Machine> make_machine(const SupportedVersions& versions,
                                               RunningCommand* running,
                                               std::vector<AppliedCall>* applied) {
  return std::make_unique<TypedMachine>(versions, running, applied);
}

}  // namespace snowflk::typed
