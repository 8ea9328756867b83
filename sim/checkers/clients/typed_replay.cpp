#include "sim/checkers/clients/typed_replay.hpp"

#include "core/base/hash.hpp"
#include "core/kv/service.hpp"
#include "core/machine/reply.hpp"
#include "core/typed/typed_service.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kCheckpointInterval = 32;
constexpr u64 kReloadInterval = 8;

bool is_read_only_command(const kv::Service& service, std::string_view name) {
  const kv::CommandSpec* const spec = service.commands().find(as_bytes(name));
  return spec != nullptr && (spec->flags & kv::kReadOnly) != 0;
}

std::string as_resp(Bytes reply) {
  std::vector<std::byte> resp;
  const bool is_encoded = machine::write_resp(reply, wire::Protocol::resp2, resp);
  SNOWFLK_ASSERT(is_encoded);
  return std::string{as_text(resp)};
}

}  // namespace

std::vector<std::byte> payload_of(const kv::Service& service,
                                  std::span<const std::string_view> words) {
  std::vector<Bytes> args;
  for (const std::string_view word : words) args.push_back(as_bytes(word));
  std::vector<std::byte> payload;
  if (!service.encode(args, payload)) payload.clear();
  return payload;
}

TypedReplay::TypedReplay(const History& history, const kv::Service& service, ReloadMode reload_mode)
    : service_(service),
      type_(*service.type()),
      reload_mode_(reload_mode),
      latest_state_{.machine =
                        std::make_unique<typed::VersionedState>(typed::SupportedVersions{type_})} {
  const typed::SupportedVersions& supported_versions = latest_state_.machine->supported_versions();
  for (u32 version = supported_versions.oldest(); supported_versions.has(version); ++version) {
    for (const bool starts_from_empty_state : {false, true}) {
      const machine::TypeSwitch type_switch{.version = version,
                                            .starts_from_empty_state = starts_from_empty_state};
      version_switches_[hash64(type_switch.encoded(), 0)] = type_switch;
    }
  }
  std::vector<std::string_view> words;
  for (u32 at = 0; at < history.operations().size(); ++at) {
    history.words(history.operation(OperationId{at}), words);
    if (is_read_only_command(service_, words[0])) continue;
    std::vector<std::byte> payload = payload_of(service_, words);
    if (payload.empty()) continue;
    const u32 next = static_cast<u32>(payload_classes_.size());
    const u32 found = class_by_hash_.find_or_add(hash64(payload, 0), next);
    if (found == next) {
      PayloadClass& new_class = payload_classes_.emplace_back();
      new_class.words = words;
      new_class.payload = std::move(payload);
    }
    payload_classes_[found].operations.push_back(OperationId{at});
  }
  checkpoints_.push_back(latest_state_.copy());
}

bool TypedReplay::advance_to(const CommittedLog& log, u64 size) {
  SNOWFLK_ASSERT(size <= log.entries().size());
  static const u64 kNoOp = hash64(Bytes{}, 0);
  state_bytes_max_ = log.bounds().state_bytes_max;
  while (replies_.size() < size) {
    const CommittedEntry& entry = log.entries()[replies_.size()];
    const u32 found = class_by_hash_.find(entry.payload_hash);
    const bool is_client_command = found != HashIndex::kNone;
    if (!is_client_command && entry.payload_hash != kNoOp &&
        !version_switches_.contains(entry.payload_hash)) {
      return false;
    }
    class_by_entry_.push_back(is_client_command ? found : kNoClass);
    entries_.push_back(entry);
    replies_.push_back(apply_next(latest_state_));
    if (reload_mode_ == ReloadMode::with_reloads && latest_state_.entries % kReloadInterval == 0) {
      std::string serialized_state;
      latest_state_.machine->save(serialized_state);
      const bool loaded = latest_state_.machine->load(serialized_state).has_value();
      SNOWFLK_ASSERT(loaded);  // A state machine must be able to load what it saved.
    }
    if (latest_state_.entries % kCheckpointInterval == 0) {
      checkpoints_.push_back(latest_state_.copy());
    }
  }
  return true;
}

/// Applies the next entry to `state` and returns its reply.
std::string TypedReplay::apply_next(State& state) const {
  const u64 entry = state.entries;
  state.entries += 1;
  state.machine->set_bound(state_bytes_max_);
  state.machine->on_protocol_version_activated(entries_[entry].version);
  const Context context = Context::at(entry + 1, entries_[entry].time.value);
  if (const machine::TypeSwitch* const requested_switch = version_switch_at(entry)) {
    // If the switch fails here, this state will differ from that of the node that applied it.
    if (!state.machine->switch_to(*requested_switch, context)) return {};
  }
  if (class_by_entry_[entry] == kNoClass) return {};
  const auto call = typed::decode_call(type_, payload_classes_[class_by_entry_[entry]].payload);
  if (!call) return as_resp(std::vector{std::byte{1}});  // admin command; the reply is OK
  std::vector<std::byte> reply;
  const bool succeeded = typed::apply(*state.machine, *call, context, entries_[entry].version,
                                      reply, service_.running());
  SNOWFLK_ASSERT(succeeded);  // The same type encoded this command, so it must decode.
  return as_resp(reply);
}

std::optional<TypedReplay::Read> TypedReplay::parse_read_command(
    std::span<const std::string_view> words) const {
  if (!is_read_only_command(service_, words[0])) return std::nullopt;
  std::vector<std::byte> payload = payload_of(service_, words);
  if (payload.empty()) return std::nullopt;
  return payload;
}

void TypedReplay::append_read_reply(const Read& read, u64 entries, std::string& reply) {
  const auto call = typed::decode_call(type_, read);
  SNOWFLK_ASSERT(call.has_value());
  std::vector<std::byte> bytes;
  state_after(entries);
  const WallTime time = entries == 0 ? WallTime{} : entries_[entries - 1].time;
  const bool succeeded = typed::read(*cursor_.machine, *call, time, bytes, service_.running());
  SNOWFLK_ASSERT(succeeded);
  reply += as_resp(bytes);
}

const AnyMachine& TypedReplay::state_after(u64 entries) {
  SNOWFLK_ASSERT(entries <= size());
  const State& checkpoint = checkpoints_[entries / kCheckpointInterval];
  if (cursor_.machine == nullptr || cursor_.entries > entries ||
      cursor_.entries < checkpoint.entries) {
    cursor_ = checkpoint.copy();
  }
  while (cursor_.entries < entries) apply_next(cursor_);
  return cursor_.machine->state();
}

}  // namespace snowflk::sim
