#include "core/machine/node_command.hpp"

#include <algorithm>

#include "core/machine/limits.hpp"
#include "core/trace/codec.hpp"

namespace snowflk::machine {

static_assert(trace::kEncodedSize<SessionTag> == SessionTag::kBytes);

std::vector<std::byte> TypeSwitch::encoded() const {
  std::vector<std::byte> command;
  const NodeOp op = starts_from_empty_state ? NodeOp::begin_type : NodeOp::switch_type;
  trace::encode(NodeCommand{.op = op, .subject = version}, command);
  return command;
}

std::optional<TypeSwitch> TypeSwitch::of(const NodeCommand& command) {
  if (command.op != NodeOp::switch_type && command.op != NodeOp::begin_type) return std::nullopt;
  return TypeSwitch{.version = static_cast<u32>(std::min<u64>(command.subject, UINT32_MAX)),
                    .starts_from_empty_state = command.op == NodeOp::begin_type};
}

std::vector<std::byte> RestoredValue::encoded() const {
  std::vector<std::byte> body;
  std::vector<std::byte> command;
  trace::encode(*this, body);
  trace::encode(NodeCommand{.op = NodeOp::restore_value, .body = body}, command);
  return command;
}

std::optional<RestoredValue> RestoredValue::of(const NodeCommand& command) {
  if (command.op != NodeOp::restore_value) return std::nullopt;
  Bytes rest = command.body;
  const auto restored = trace::decode<RestoredValue>(rest);
  if (!restored || !rest.empty() || restored->key.size() > kKeyBytesMax) return std::nullopt;
  return *restored;
}

std::optional<NodeCommand> decode_node_command(Bytes command) {
  if (command.empty() || command.front() != std::byte{kNodeCommandVersion}) return std::nullopt;
  const auto decoded = trace::decode<NodeCommand>(command);
  if (!decoded || !command.empty()) return std::nullopt;
  const bool is_valid = decoded->op == NodeOp::change_members
                            ? decode_changes(decoded->body).has_value()
                            : decoded->body.empty() || RestoredValue::of(*decoded).has_value();
  return is_valid ? std::optional{*decoded} : std::nullopt;
}

std::optional<std::vector<MemberChange>> decode_changes(Bytes changes) {
  std::vector<MemberChange> decoded_changes;
  do {
    const auto change = trace::decode<MemberChange>(changes);
    if (!change || change->member.nobody() ||
        decoded_changes.size() == MemberChange::kChangesPerCommandMax) {
      return {};
    }
    decoded_changes.push_back(*change);
  } while (!changes.empty());
  return decoded_changes;
}

void add_session_tag(const SessionTag& tag, std::size_t start, std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(start < out.size());
  out[start] |= std::byte{kSessionFlag};
  trace::encode(tag, out);
}

std::optional<SessionCall> decode_session_call(Bytes command) {
  if (command.size() <= SessionTag::kBytes || command.size() > kCommandBytesMax) return {};
  if ((command.front() & std::byte{kSessionFlag}) == std::byte{0}) return {};
  Bytes tail = command.last(SessionTag::kBytes);
  const auto tag = trace::decode<SessionTag>(tail);
  if (!tag || tag->sequence == 0) return {};
  return SessionCall{.tag = *tag, .command = command.first(command.size() - SessionTag::kBytes)};
}

}  // namespace snowflk::machine
