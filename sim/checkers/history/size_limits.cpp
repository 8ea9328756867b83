// Decides whether a limit of docs/run/KEYS.md justifies a command's recorded error. Where exactly a
// limit is reached depends on the implementation, so the model checks against an upper bound.
#include <algorithm>

#include "core/kv/command.hpp"
#include "core/kv/glob.hpp"
#include "sim/checkers/history/keyspace_model.hpp"

namespace snowflk::sim {
namespace {

constexpr std::size_t kListedKeysMax = 100'000;
constexpr std::size_t kTransactionKeysMax = 10'000;
/// An allowance for the framing of one reply, or of one argument's share of it.
constexpr std::size_t kFramingBytes = 64;

bool extends_value_by_offset(std::string_view word) {
  return kv::equals_ignore_case(as_bytes(word), "setrange") ||
         kv::equals_ignore_case(as_bytes(word), "setbit");
}

}  // namespace

bool is_listing_over_limit(const Command& command, std::string_view pattern,
                           const ModelKeyspace& keys) {
  if (!command.recorded.starts_with('-')) return false;
  if (command.recorded.starts_with("-ERR KEYS is refused")) return keys.size() > kListedKeysMax;
  kv::Glob glob{pattern};
  std::size_t bytes = kFramingBytes;
  for (const std::string& key : keys.keys()) {
    if (glob.matches(key)) bytes += kReplyItemBytes + key.size();
  }
  if (command.recorded.starts_with("-ERR the pattern takes too long")) return glob.is_exhausted();
  return command.recorded.starts_with("-ERR reply is too large") && bytes > kReplyBytesMax;
}

bool is_transaction_refusal(std::string_view reply) { return reply.starts_with("-EXECABORT"); }

bool is_transaction_over_limit(const Command& command, const ModelKeyspace& keys) {
  if (!is_transaction_refusal(command.recorded)) return false;
  if (command.key_count() > kTransactionKeysMax) return true;
  u64 argument_bytes = 0;
  for (const std::string_view word : command.words) argument_bytes += word.size() + kFramingBytes;
  // A command can copy any of these values to any of the keys, and append its arguments.
  u64 largest_value = 0;
  for (std::size_t at = 0; at < command.key_count(); ++at) {
    largest_value = std::max<u64>(largest_value, keys.find(command.key(at)).value_or("").size());
  }
  largest_value = std::ranges::any_of(command.words, extends_value_by_offset)
                      ? kValueBytesMax
                      : std::min<u64>(largest_value + argument_bytes, kValueBytesMax);
  // Each use of a key may read its value and compute a new one.
  return argument_bytes + 2 * largest_value * command.key_count() > kReplyBytesMax;
}

}  // namespace snowflk::sim
