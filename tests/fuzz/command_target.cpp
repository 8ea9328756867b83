// Fuzzes commands, both encoded (from a peer or a file) and as client arguments.
#include "core/kv/command.hpp"

#include <algorithm>

#include "core/kv/service.hpp"
#include "core/raft/configuration.hpp"
#include "core/trace/codec.hpp"
#include "tests/fuzz/targets.hpp"

namespace snowflk::fuzz {
namespace {

/// Payloads handled by the node rather than the state machine. Each has a unique encoding.
void decode_for_node(Bytes input) {
  std::vector<std::byte> again;
  if (const auto own = machine::decode_node_command(input)) {
    trace::encode(*own, again);
    SNOWFLK_ASSERT(std::ranges::equal(again, input));
  }
  if (const auto call = machine::decode_session_call(input)) {
    static_cast<void>(kv::decode_command(call->command));
    again.assign(call->command.begin(), call->command.end());
    machine::add_session_tag(call->tag, 0, again);
    SNOWFLK_ASSERT(std::ranges::equal(again, input));
  }
  if (const auto members = raft::Configuration::decode(input)) {
    again.clear();
    members->encode(again);
    SNOWFLK_ASSERT(std::ranges::equal(again, input));
    SNOWFLK_ASSERT(members->holds_for_majority([](NodeId) { return true; }));
  }
}

}  // namespace

void kv_commands(Bytes input) {
  decode_for_node(input);
  const auto command = kv::decode_command(input);
  if (command) {
    static_cast<void>(kv::is_read_only(*command));
    for (const kv::CommandView& part : command->parts()) SNOWFLK_ASSERT(part.op() != kv::Op::exec);
    u32 records = 0;
    command->for_each_record([&](const kv::CommandRecord& record) {
      records += 1;
      SNOWFLK_ASSERT(u64{record.offset} + record.length <= input.size());
      SNOWFLK_ASSERT(record.key.size() + record.value.size() <= record.length);
    });
    SNOWFLK_ASSERT(records == command->count());
    for (u32 at = 0; at < command->spec().operands; ++at) static_cast<void>(command->operand(at));
  } else {
    SNOWFLK_ASSERT(name_of(command.error()) != "?");
  }

  // Treat the input as arguments, each prefixed with a length byte.
  std::vector<Bytes> words;
  for (Bytes rest = input; !rest.empty();) {
    const auto length = std::min(std::to_integer<std::size_t>(rest[0]), rest.size() - 1);
    words.push_back(rest.subspan(1, length));
    rest = rest.subspan(1 + length);
  }
  if (words.empty()) return;
  std::vector<std::byte> encoded;
  if (!kv::key_value_type().encode(words, encoded)) {
    SNOWFLK_ASSERT(encoded.empty());
    return;
  }
  // The log can hold every command that a client may send.
  SNOWFLK_ASSERT(encoded.size() <= machine::kCommandBytesMax);
  const auto call = machine::decode_session_call(encoded);
  SNOWFLK_ASSERT(machine::decode_node_command(encoded).has_value() ||
                 kv::decode_command(call ? call->command : encoded).has_value());
}

}  // namespace snowflk::fuzz
