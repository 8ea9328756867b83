// Encodes membership, leadership transfer and session requests (machine/node_command.hpp).
#include "core/kv/service.hpp"

#include <algorithm>

#include "core/machine/limits.hpp"
#include "core/trace/codec.hpp"
#include "core/wire/number.hpp"

namespace snowflk::kv {
namespace {

using machine::MemberChange;
using machine::MemberVerb;
using machine::NodeCommand;
using machine::NodeOp;
using Words = std::span<const Bytes>;
using EncodeResult = std::expected<void, CommandError>;

/// The arguments before the wrapped command: SNOWFLK.CALL, the session id and the sequence number.
constexpr std::size_t kSessionPrefixArgs = 3;

/// Parses an integer in [1, max_value]. Fails with the same error message as Redis.
std::expected<u64, CommandError> parse_positive(Bytes word, i64 max_value = INT64_MAX) {
  const auto number = wire::parse_integer(as_text(word));
  if (number && *number >= 1 && *number <= max_value) return static_cast<u64>(*number);
  return std::unexpected{CommandError{std::string{kNotAnIntegerText}}};
}

/// Takes one change off the front of `words`: ADD member directory address, PROMOTE member,
/// REMOVE member, or ADDRESS member address.
std::expected<MemberChange, CommandError> parse_next_member_change(Words& words) {
  constexpr std::array kVerbs{MemberVerb::add, MemberVerb::promote, MemberVerb::remove,
                              MemberVerb::address};
  const auto verb = std::ranges::find_if(
      kVerbs, [&](MemberVerb it) { return equals_ignore_case(words[0], name_of(it)); });
  if (verb == kVerbs.end()) return std::unexpected{syntax_error()};
  const bool is_add = *verb == MemberVerb::add;
  const bool has_address = is_add || *verb == MemberVerb::address;
  const std::size_t count = 2 + (is_add ? 1U : 0U) + (has_address ? 1U : 0U);
  if (words.size() < count) return std::unexpected{syntax_error()};
  const auto member = parse_positive(words[1], UINT32_MAX);
  const auto directory = is_add ? parse_positive(words[2]) : std::expected<u64, CommandError>{0};
  if (!member || !directory) return std::unexpected{member ? directory.error() : member.error()};
  const MemberChange change{.verb = *verb,
                            .member = {static_cast<u32>(*member)},
                            .directory = *directory,
                            .address = has_address ? words[count - 1] : Bytes{}};
  words = words.subspan(count);
  return change;
}

EncodeResult encode_member_changes(Words words, std::vector<std::byte>& out) {
  std::vector<std::byte> changes;
  for (std::size_t count = 0; !words.empty(); ++count) {
    const auto change = parse_next_member_change(words);
    if (!change) return std::unexpected{change.error()};
    if (count == MemberChange::kChangesPerCommandMax ||
        change->address.size() > machine::kKeyBytesMax / 64) {
      return std::unexpected{
          CommandError{"ERR RAFT.CHANGE lists too many changes, or an address is too long"}};
    }
    trace::encode(*change, changes);
  }
  trace::encode(NodeCommand{.op = NodeOp::change_members, .body = changes}, out);
  return {};
}

/// Encodes a node command with an optional argument: a session id or a node id.
EncodeResult encode_node_op(NodeOp op, Words words, i64 max_value, std::vector<std::byte>& out) {
  const auto subject =
      words.empty() ? std::expected<u64, CommandError>{0} : parse_positive(words[0], max_value);
  if (!subject) return std::unexpected{subject.error()};
  trace::encode(NodeCommand{.op = op, .subject = *subject}, out);
  return {};
}

EncodeResult encode_session(Words words, std::vector<std::byte>& out) {
  const bool is_open_request = equals_ignore_case(words[0], "open") && words.size() == 1;
  const bool is_close_request = equals_ignore_case(words[0], "close") && words.size() == 2;
  if (!is_open_request && !is_close_request) {
    return std::unexpected{CommandError{"ERR usage: SNOWFLK.SESSION OPEN | CLOSE session-id"}};
  }
  return encode_node_op(is_open_request ? NodeOp::open_session : NodeOp::close_session,
                        words.subspan(1), INT64_MAX, out);
}

}  // namespace

std::span<const Bytes> without_session(std::span<const Bytes> args) {
  const bool is_session_call =
      args.size() > kSessionPrefixArgs && equals_ignore_case(args[0], "snowflk.call");
  return is_session_call ? args.subspan(kSessionPrefixArgs) : args;
}

EncodeResult Service::encode(Words args, std::vector<std::byte>& out) const {
  // Every node command has a dot in its name, so most requests can skip this table lookup.
  const bool has_dot = std::ranges::find(args[0], std::byte{'.'}) != args[0].end();
  const CommandSpec* const spec = has_dot ? commands().find(args[0]) : nullptr;
  if (spec == nullptr || (spec->flags & kNodeCommand) == 0) {
    return encode_machine_command(args, out);
  }
  if (const auto checked_spec = commands().check(args); !checked_spec) {
    return std::unexpected{checked_spec.error()};
  }
  const Words words = args.subspan(1);
  if (spec->name == "snowflk.call") return encode_session_call(args, out);
  if (spec->name == "snowflk.session") return encode_session(words, out);
  if (spec->name == "raft.change") return encode_member_changes(words, out);
  if (words.size() > 1) return std::unexpected{wrong_arity(spec->name)};
  return encode_node_op(NodeOp::transfer, words, UINT32_MAX, out);
}

EncodeResult Service::encode_session_call(Words args, std::vector<std::byte>& out) const {
  const auto session = parse_positive(args[1]);
  const auto sequence = parse_positive(args[2]);
  if (!session || !sequence) return std::unexpected{session ? sequence.error() : session.error()};
  const Words words = args.subspan(kSessionPrefixArgs);
  const auto checked_spec = commands().check(words);
  if (!checked_spec) return std::unexpected{checked_spec.error()};
  if (((*checked_spec)->flags & (kHandledByServer | kAdmin | kNodeCommand)) != 0 ||
      (*checked_spec)->op == Op::watch) {
    return std::unexpected{CommandError{"ERR '" + std::string{(*checked_spec)->name} +
                                        "' cannot be called in a session"}};
  }
  const std::size_t start = out.size();
  if (auto encoded = encode_machine_command(words, out); !encoded) return encoded;
  if (out.size() - start + machine::SessionTag::kBytes > machine::kCommandBytesMax) {
    out.resize(start);
    return std::unexpected{CommandError{"ERR command is too large for a session"}};
  }
  machine::add_session_tag({.session = *session, .sequence = *sequence}, start, out);
  return {};
}

}  // namespace snowflk::kv
