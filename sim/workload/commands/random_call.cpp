#include "sim/workload/commands/random_call.hpp"

#include <array>

#include "core/kv/command_table.hpp"
#include "core/kv/synopsis.hpp"

namespace snowflk::sim {
namespace {

struct CommandSyntax {
  std::string_view name;
  std::vector<kv::Argument> arguments;
};

// CommandSet::client has no expiry, so that every key's value stays known.
constexpr std::string_view kSetSynopsisWithoutExpiry =
    "key value [NX | XX | IFEQ comparison] [GET] [KEEPTTL]";
bool is_keyspace_command(const kv::CommandSpec& spec) {
  return kv::spec_of(spec.op).since >= kv::kExpiryMinVersion ||
         (spec.op_flags & kv::kHasExpiry) != 0 || spec.name == "touch";
}

std::vector<CommandSyntax> command_syntaxes_for(CommandSet command_set) {
  std::vector<CommandSyntax> syntaxes;
  for (const kv::CommandSpec& spec : kv::command_table().rows()) {
    const bool is_admin = (spec.flags & kv::kAdmin) != 0;
    if (kv::find_op(spec.op) == nullptr || is_admin != (command_set == CommandSet::admin)) continue;
    if (kv::is_transaction(spec.op) ||
        (command_set == CommandSet::client && is_keyspace_command(spec))) {
      continue;
    }
    const bool omits_expiry = command_set == CommandSet::client && spec.name == "set";
    syntaxes.push_back(
        {spec.name, kv::parse_synopsis(omits_expiry ? kSetSynopsisWithoutExpiry : spec.synopsis)});
  }
  return syntaxes;
}

/// Appends the arguments for one element of a command's syntax summary.
template <class Part>
void append_part(const Part& part, const ArgumentGenerator& generate_argument,
                 std::vector<std::string>& words) {
  if (!part.token.empty()) words.emplace_back(part.token);
  if constexpr (requires { part.parts; }) {
    for (const auto& inner : part.parts) append_part(inner, generate_argument, words);
    if (!part.parts.empty()) return;
  }
  if (part.name != part.token) words.push_back(generate_argument(part.name));
}

}  // namespace

void draw_command_from_syntax(Prng& prng, u64 repeats_max,
                              const ArgumentGenerator& generate_argument,
                              std::vector<std::string>& words, CommandSet command_set,
                              u32 command_bias_seed) {
  static const std::array kSyntaxesByCommandSet{command_syntaxes_for(CommandSet::admin),
                                                command_syntaxes_for(CommandSet::client),
                                                command_syntaxes_for(CommandSet::keyspace)};
  const std::vector<CommandSyntax>& syntaxes =
      kSyntaxesByCommandSet[static_cast<std::size_t>(command_set)];
  const bool uses_biased_choice = command_bias_seed != 0 && prng.chance({1, 2});
  const u64 roll = uses_biased_choice ? mix64(u64{command_bias_seed} * 4 + prng.below(4))
                                      : prng.below(syntaxes.size());
  const CommandSyntax& syntax = syntaxes[roll % syntaxes.size()];
  words.assign(1, std::string{syntax.name});
  for (const kv::Argument& argument : syntax.arguments) {
    if (argument.optional && prng.chance({1, 2})) continue;
    u64 times = 1;
    if (argument.multiple) times += prng.chance({1, 32}) ? prng.below(repeats_max) : prng.below(3);
    for (; times > 0; --times) {
      if (argument.one_of) {
        append_part(argument.parts[prng.below(argument.parts.size())], generate_argument, words);
      } else {
        append_part(argument, generate_argument, words);
      }
    }
  }
}

}  // namespace snowflk::sim
