#include "sim/base/text/command_text.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/kv/command.hpp"
#include "core/kv/service.hpp"
#include "core/trace/text.hpp"
#include "core/typed/typed_service.hpp"
#include "sim/base/text/printable.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kKeysShown = 3;

void append_word(std::string& text, Bytes word) {
  text += ' ';
  append_value(text, as_text(word));
}

/// INCR, DECR, INCRBY and DECRBY are one operation in the log. Returns the shortest command that
/// has its effect.
std::string name_of_command(const kv::CommandView& command) {
  if (command.op() == kv::Op::incr_by) {
    if (command.operand() == 1) return "INCR";
    return command.operand() == -1 ? "DECR" : "INCRBY";
  }
  if (command.has(kv::kReturnInteger)) return "SETNX";
  if (command.op() == kv::Op::flush) return "FLUSHALL";
  if (command.op() == kv::Op::expire) {
    return command.has(kv::kRelativeExpiry) ? "PEXPIRE" : "PEXPIREAT";
  }
  if (command.op() == kv::Op::ttl) {
    return fmt::format("{}{}", command.has(kv::kInSeconds) ? "" : "P",
                       command.has(kv::kRelativeExpiry) ? "TTL" : "EXPIRETIME");
  }
  std::string text{kv::name_of(command.op())};
  std::ranges::transform(text, text.begin(), [](char c) {
    return 'a' <= c && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  });
  return text;
}

std::string format_command_flags(const kv::CommandView& command) {
  std::string text;
  const bool is_getex = command.op() == kv::Op::getex;
  if (command.has(kv::kHasExpiry) && (is_getex || command.op() == kv::Op::set)) {
    text +=
        fmt::format(" PX{} {}", command.has(kv::kRelativeExpiry) ? "" : "AT", command.operand());
  }
  if (is_getex) return command.flags() == 0 ? " PERSIST" : text;
  if (command.op() == kv::Op::copy) return command.flags() == 0 ? " REPLACE" : "";
  constexpr auto kFlagNames =
      std::to_array<std::pair<u16, std::string_view>>({{kv::kIfAbsent, " NX"},
                                                       {kv::kIfPresent, " XX"},
                                                       {kv::kReturnOld, " GET"},
                                                       {kv::kKeepTtl, " KEEPTTL"},
                                                       {kv::kIfExpiryLater, " GT"},
                                                       {kv::kIfExpiryEarlier, " LT"},
                                                       {kv::kRangeInBits, " BIT"}});
  for (const auto& [flag, word] : kFlagNames) {
    if (command.has(flag) && !command.has(kv::kReturnInteger)) text += word;
  }
  return text;
}

/// Formats a decoded log command as the equivalent Redis command line.
std::string format_kv_command(const kv::CommandView& command) {
  if (command.op() == kv::Op::say) return "(a fixed reply)";
  if (kv::is_transaction(command.op())) {
    const std::vector<kv::CommandView> parts = command.parts();
    std::string text = "MULTI; ";
    for (u64 at = 0; at < std::min<u64>(parts.size(), kKeysShown); ++at) {
      text += format_kv_command(parts[at]) + "; ";
    }
    return text + (parts.size() > kKeysShown ? "…; EXEC" : "EXEC");
  }
  const std::string name = name_of_command(command);
  std::string text = name;
  u32 key_count = 0;
  command.for_each_key([&](const kv::CommandRecord& record) {
    key_count += 1;
    if (key_count > kKeysShown) return;
    append_word(text, record.key);
    if (name == "SETRANGE") text += fmt::format(" {}", command.operand());
    if (command.spec().has(kv::kCarriesValues)) append_word(text, record.value);
  });
  if (key_count > kKeysShown) text += " …";
  if (command.has(kv::kIfEqual)) {
    text += " IFEQ";
    append_word(text, command.second().value);
  }
  const bool operands_printed =
      name == "INCR" || name == "DECR" || name == "GETEX" || name == "SETRANGE";
  const u32 operands = operands_printed ? 0 : command.spec().operands;
  for (u32 at = 0; at < operands; ++at) text += fmt::format(" {}", command.operand(at));
  return text + format_command_flags(command);
}

std::string format_encoded_command(const machine::Type* machine_type, Bytes payload) {
  if (const auto command = kv::decode_command(payload)) return format_kv_command(*command);
  const AnyType* const type = kv::service_of(machine_type).type();
  if (type == nullptr) return "command";
  const auto call = typed::decode_call(*type, payload);
  return call ? typed::phrase(*type, *call) : "command";
}

}  // namespace

void append_quoted_value(std::string& text, std::string_view value) {
  if (value.size() > kArgumentDisplayBytesMax || value.contains('"') || value.contains('\\') ||
      printable(value) != value) {
    return trace::append_quoted(text, as_bytes(value), kArgumentDisplayBytesMax);
  }
  text += fmt::format("\"{}\"", value);
}

void append_value(std::string& text, std::string_view value) {
  const bool plain =
      !value.empty() && std::ranges::all_of(value, [](char c) { return c > ' ' && c < 0x7f; });
  if (plain && value.size() <= kArgumentDisplayBytesMax) {
    text += value;
  } else {
    append_quoted_value(text, value);
  }
}

std::string format_payload(const machine::Type* machine_type, Bytes payload) {
  if (const auto node_command = machine::decode_node_command(payload)) {
    return node_command->subject == 0
               ? std::string{name_of(node_command->op)}
               : fmt::format("{} {}", name_of(node_command->op), node_command->subject);
  }
  if (const auto call = machine::decode_session_call(payload)) {
    return fmt::format("{} (call {} of session {})",
                       format_encoded_command(machine_type, call->command), call->tag.sequence,
                       call->tag.session);
  }
  return format_encoded_command(machine_type, payload);
}

}  // namespace snowflk::sim
