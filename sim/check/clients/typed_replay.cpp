#include "sim/check/clients/typed_replay.hpp"

#include "core/base/hash.hpp"
#include "core/kv/service.hpp"
#include "core/machine/reply.hpp"
#include "core/typed/typed_service.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kCheckpointInterval = 32;
constexpr u64 kReloadInterval = 8;

bool reads(const kv::Service& service, std::string_view name) {
  const kv::CommandSpec* const spec = service.commands().find(as_bytes(name));
  return spec != nullptr && (spec->flags & kv::kReadOnly) != 0;
}

std::string as_resp(Bytes reply) {
  std::vector<std::byte> resp;
  const bool written = machine::write_resp(reply, wire::Protocol::resp2, resp);
  SNOWFLK_ASSERT(written);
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

TypedReplay::TypedReplay(const History& history, const kv::Service& service, States states)
    : service_(service),
      type_(*service.type()),
      states_(states),
      newest_{.machine = std::make_unique<typed::VersionedState>(typed::SupportedVersions{type_})} {
  const typed::SupportedVersions& program = newest_.machine->program();
  for (u32 version = program.oldest(); program.has(version); ++version) {
    for (const bool from_scratch : {false, true}) {
      const machine::TypeSwitch one{.version = version, .from_scratch = from_scratch};
      switches_[hash64(one.encoded(), 0)] = one;
    }
  }
  std::vector<std::string_view> words;
  for (u32 at = 0; at < history.operations().size(); ++at) {
    history.words(history.operation(OperationId{at}), words);
    if (reads(service_, words[0])) continue;
    std::vector<std::byte> payload = payload_of(service_, words);
    if (payload.empty()) continue;
    const u32 next = static_cast<u32>(classes_.size());
    const u32 found = class_by_hash_.find_or_add(hash64(payload, 0), next);
    if (found == next) {
      PayloadClass& added = classes_.emplace_back();
      added.words = words;
      added.payload = std::move(payload);
    }
    classes_[found].operations.push_back(OperationId{at});
  }
  checkpoints_.push_back(newest_.copy());
}

bool TypedReplay::advance_to(const CommittedLog& log, u64 size) {
  SNOWFLK_ASSERT(size <= log.entries().size());
  static const u64 kNoOp = hash64(Bytes{}, 0);
  state_bytes_max_ = log.bounds().state_bytes_max;
  while (replies_.size() < size) {
    const CommittedEntry& entry = log.entries()[replies_.size()];
    const u32 found = class_by_hash_.find(entry.payload_hash);
    const bool changes = found != HashIndex::kNone;
    if (!changes && entry.payload_hash != kNoOp && !switches_.contains(entry.payload_hash)) {
      return false;
    }
    classes_of_.push_back(changes ? found : kNoClass);
    entries_.push_back(entry);
    replies_.push_back(apply_next(newest_));
    if (states_ == States::rebuilt && newest_.entries % kReloadInterval == 0) {
      std::string saved;
      newest_.machine->save(saved);
      const bool loaded = newest_.machine->load(saved).has_value();
      SNOWFLK_ASSERT(loaded);  // A state machine must be able to load what it saved.
    }
    if (newest_.entries % kCheckpointInterval == 0) checkpoints_.push_back(newest_.copy());
  }
  return true;
}

/// Applies the next entry to `state` and returns its reply.
std::string TypedReplay::apply_next(State& state) const {
  const u64 entry = state.entries;
  state.entries += 1;
  state.machine->set_bound(state_bytes_max_);
  state.machine->begin_version(entries_[entry].version);
  const Context context = Context::at(entry + 1, entries_[entry].time.value);
  if (const machine::TypeSwitch* const wanted = switch_at(entry)) {
    // If the switch fails here, this state will differ from that of the node that applied it.
    if (!state.machine->switch_to(*wanted, context)) return {};
  }
  if (classes_of_[entry] == kNoClass) return {};
  const auto call = typed::read_call(type_, classes_[classes_of_[entry]].payload);
  if (!call) return as_resp(std::vector{std::byte{1}});  // admin command; the reply is OK
  std::vector<std::byte> reply;
  const bool done = typed::apply(*state.machine, *call, context, reply, service_.running());
  SNOWFLK_ASSERT(done);  // The same type encoded this command, so it must decode.
  return as_resp(reply);
}

std::optional<TypedReplay::Read> TypedReplay::as_read(
    std::span<const std::string_view> words) const {
  if (!reads(service_, words[0])) return std::nullopt;
  std::vector<std::byte> payload = payload_of(service_, words);
  if (payload.empty()) return std::nullopt;
  return payload;
}

void TypedReplay::answer(const Read& read, u64 entries, std::string& reply) {
  const auto call = typed::read_call(type_, read);
  SNOWFLK_ASSERT(call.has_value());
  std::vector<std::byte> bytes;
  state_after(entries);
  const bool done = typed::read(*cursor_.machine, *call, bytes, service_.running());
  SNOWFLK_ASSERT(done);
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
