#include "sim/workload/commands/command_workload.hpp"

#include <algorithm>
#include <array>

#include "core/bitcask/io/layout.hpp"
#include "sim/base/random.hpp"
#include "sim/base/user/watchdog.hpp"
#include "sim/engine/state/walk.hpp"
#include "sim/workload/commands/colliding_keys.hpp"
#include "sim/workload/commands/odd_text.hpp"
#include "sim/workload/commands/random_call.hpp"
#include "snowflk/any_machine.hpp"
#include "snowflk/random.hpp"

namespace snowflk::sim {
namespace {

using std::literals::operator""sv;

/// Keys that a parser, a hash or a log could get wrong. edge_case_keys() adds some long ones.
constexpr std::array kEdgeCaseKeys = {""sv,     "\0"sv,   "k0\0"sv,       "k0 "sv,
                                      "\r\n"sv, "\xff"sv, "{k0}:*?[a]"sv, "$1\r\nk0\r\n"sv};

std::vector<std::string> edge_case_keys() {
  std::vector<std::string> keys{kEdgeCaseKeys.begin(), kEdgeCaseKeys.end()};
  for (const std::size_t size : {255U, 256U, 5'000U}) keys.emplace_back(size, 'k');
  return keys;
}

std::vector<u64> size_thresholds_of(const NodeSettings& node) {
  constexpr u64 kThresholdMax = 16 << 10;
  std::vector<u64> thresholds{128,
                              256,
                              512,
                              bitcask::kBlockBytes,
                              node.batch_bytes_max,
                              node.batch_bytes_max / 2,
                              node.value_cache_bytes / 8};
  for (const BoundRow& row : kBoundRows) {
    if (row.field.name.contains("bytes")) thresholds.push_back(node.*row.field.member);
  }
  std::erase_if(thresholds, [](u64 threshold) { return threshold > kThresholdMax; });
  return thresholds;
}

constexpr std::size_t kFinalReadsMax = 100;      // maximum number of final reads
constexpr std::size_t kCallsPerReadCommand = 5;  // calls per user-defined read command

std::vector<std::size_t> read_command_indexes(const AnyType& type) {
  std::vector<std::size_t> reads;
  for (std::size_t at = 0; at < type.commands().size(); ++at) {
    if (type.commands()[at].reads) reads.push_back(at);
  }
  return reads;
}

void draw_command_arguments(const AnyType& type, const AnyMachine* user_state, std::size_t command,
                            Random& random, std::vector<std::string>& words) {
  words.assign(1, type.commands()[command].name);
  const UserHook hook{"draw() of the command " + words[0]};
  if (user_state == nullptr) return type.draw(command, random, words);
  type.draw_for(*user_state, command, random, words);
}

/// Generates a command for a user-defined state machine. If the state machine has an earlier
/// version, a third of the commands are generated for that version, to model outdated clients.
void draw_user_command(const AnyType& type, const AnyMachine* user_state, bool only_reads,
                       Prng& prng, std::vector<std::string>& words) {
  if (const AnyType* older = type.previous(); older != nullptr && prng.chance({1, 3})) {
    return draw_user_command(*older, user_state, only_reads, prng, words);
  }
  Random random{prng.next()};
  const std::vector<std::size_t> reads = read_command_indexes(type);
  const bool picks_read_command = only_reads && !reads.empty();
  const std::size_t command =
      picks_read_command ? reads[random.below(reads.size())] : random.below(type.commands().size());
  draw_command_arguments(type, user_state, command, random, words);
}

}  // namespace

CommandWorkload::CommandWorkload(const WorkloadOptions& options, const kv::Service& service,
                                 CommandMix commands, const NodeSettings& node, u64 seed)
    : service_(&service),
      type_(service.type()),
      commands_(commands),
      size_thresholds_(size_thresholds_of(node)),
      first_odd_text_(mix64(seed) >> 32),
      options_(options),
      string_keys_(options.keys - options.keys / 4),
      counter_keys_(options.keys / 4) {
  for (std::size_t i = 0; i < string_keys_; ++i) keys_.push_back("k" + std::to_string(i));
  for (std::size_t i = 0; i < counter_keys_; ++i) keys_.push_back("n" + std::to_string(i));
  if (commands == CommandMix::integer_registers) {
    const std::size_t first_key = options.distinct_values == 0 ? 1 : 0;
    for (std::size_t i = 0; i < keys_.size(); ++i) keys_[i] = std::to_string(first_key + i);
  } else if (options.odd_text_ppm != 0) {
    for (std::size_t i = 1; i < string_keys_ && i <= kOddKeys.size(); ++i) {
      keys_[i] = kOddKeys[(first_odd_text_ + i) % kOddKeys.size()];
    }
  }
  // The collisions are specific to our hash, so a user's system keeps printable keys.
  const u32 colliding_key_count =
      commands == CommandMix::all ? std::min(options.colliding_keys, options.keys) : 0;
  for (u32 i = 0; i < colliding_key_count; ++i) keys_[i] = colliding_key(i, colliding_key_count);
  if (options.any_command_ppm != 0) std::ranges::copy(edge_case_keys(), std::back_inserter(keys_));
  last_values_.resize(keys_.size());
}

void CommandWorkload::walk(state::Visitor& visitor) const { state::walk_members(visitor, *this); }

std::expected<void, std::string> CommandWorkload::encode(std::span<const std::string_view> words,
                                                         std::vector<std::byte>& request) const {
  std::vector<Bytes> args;
  args.reserve(words.size());
  for (const std::string_view word : words) args.push_back(as_bytes(word));
  const auto encoded = service_->encode(args, request);
  if (!encoded) return std::unexpected(encoded.error().text);
  return {};
}

std::size_t CommandWorkload::counter_key(Prng& prng) const {
  if (counter_keys_ == 0) return string_keys_ - 1;
  return string_keys_ + prng.below(counter_keys_);
}

// The empty value is always among the unusual ones, because most mistakes are made with it.
std::string CommandWorkload::repeated_value(Prng& values) const {
  const u64 number = values.below(options_.distinct_values);
  if (options_.odd_text_ppm == 0 || commands_ == CommandMix::integer_registers) {
    return std::to_string(number);
  }
  return std::string{number == 0 ? "" : kOddValues[(first_odd_text_ + number) % kOddValues.size()]};
}

std::string CommandWorkload::next_value(u32 client, std::size_t key, Prng& values) {
  if (options_.distinct_values != 0) return last_values_[key] = repeated_value(values);
  values_generated_ += 1;
  if (commands_ == CommandMix::integer_registers) {
    return last_values_[key] = std::to_string(values_generated_);
  }
  std::string value = "c" + std::to_string(client) + "." + std::to_string(values_generated_);
  u64 bytes = options_.value_bytes;
  if (chance_ppm(values, options_.edge_ppm)) {
    // Pick a size near a threshold. Most are a little below it, to allow for key and header.
    bytes = size_thresholds_[values.below(size_thresholds_.size())] + 2;
    bytes -= std::min(bytes, log_uniform(values, 1, 255));
  }
  if (value.size() < bytes) value.resize(bytes, '.');
  if (options_.odd_text_ppm != 0 && chance_ppm(values, options_.odd_text_ppm)) {
    add_odd_text(values, value);
  }
  if (chance_ppm(values, options_.empty_ppm)) value.clear();
  last_values_[key] = value;
  return value;
}

/// Returns a small integer, an int64 boundary value, or a malformed number.
std::string CommandWorkload::random_number(Prng& prng) {
  constexpr std::array kInt64Limits = {INT64_MIN, INT64_MIN + 1, INT64_MAX - 1, INT64_MAX};
  constexpr std::array kMalformedNumbers = {
      ""sv, "-0"sv, "007"sv, "+1"sv, " 1"sv, "1."sv, "0x1"sv, "\0"sv, "9223372036854775808"sv};
  const u64 roll = prng.below(16);
  if (roll == 0) return std::string{kMalformedNumbers[prng.below(kMalformedNumbers.size())]};
  if (roll < 4) return std::to_string(kInt64Limits[prng.below(kInt64Limits.size())]);
  return std::to_string(static_cast<i64>(prng.below(200)) - 100);
}

std::string CommandWorkload::random_value(u32 client, std::size_t key, Prng& prng,
                                          bool may_be_long) {
  const u64 roll = prng.below(16);
  if (roll == 0) return std::string{"\0\r\n\xff\xfe{}\"'\\ "sv};
  if (roll < 4) return random_number(prng);
  std::string value = next_value(client, key, prng);
  if (roll == 4 && may_be_long && options_.long_value_bytes > 0) {
    value.resize(log_uniform(prng, 1, options_.long_value_bytes), '+');
  }
  return value;
}

/// Generates a random command from the command table, with valid or invalid arguments.
void CommandWorkload::draw_from_command_table(u32 client, Prng& prng,
                                              std::vector<std::string>& words) {
  // Only the first arguments may be large, so that commands and replies stay within size limits.
  constexpr std::size_t kWordsWithLongValues = 8;
  constexpr u64 kWordBytesMax = 1 << 20;
  const u64 arguments_that_fit =
      kWordBytesMax / (options_.value_bytes + 100 + options_.edge_ppm / 64);
  const u64 repeats_max =
      options_.long_value_bytes > 0 ? 3 : std::min<u64>(options_.keys, arguments_that_fit);
  std::size_t key = 0;
  const auto generate_argument = [&](std::string_view name) -> std::string {
    if (name == "key") {
      key = random_key(prng);
      return keys_[key];
    }
    if (name == "comparison") return last_values_[key];
    if (name != "value") return random_number(prng);
    return random_value(client, key, prng, words.size() < kWordsWithLongValues);
  };
  draw_command_from_syntax(prng, repeats_max, generate_argument, words, CommandSet::client,
                           options_.command_bias_seed);
}

std::size_t CommandWorkload::final_reads() const {
  if (commands_ != CommandMix::all) return std::min(keys_.size(), kFinalReadsMax);
  return type_ != nullptr ? read_command_indexes(*type_).size() * kCallsPerReadCommand
                          : keys_.size();
}

std::size_t CommandWorkload::draw_final_read(std::size_t number, std::vector<std::string>& words,
                                             const AnyMachine* user_state) const {
  if (type_ != nullptr) {
    const std::vector<std::size_t> reads = read_command_indexes(*type_);
    Random random{number};
    draw_command_arguments(*type_, user_state, reads[number % reads.size()], random, words);
    return number + 1;
  }
  const std::size_t keys_per_read =
      commands_ != CommandMix::all ? 1 : (keys_.size() + kFinalReadsMax - 1) / kFinalReadsMax;
  words = {keys_per_read > 1 ? "MGET" : "GET"};
  const std::size_t end = std::min(number + keys_per_read, keys_.size());
  for (; number < end; ++number) words.push_back(keys_[number]);
  return number;
}

void CommandWorkload::draw(u32 client, Prng& prng, Prng& values, std::vector<std::string>& words,
                           const AnyMachine* user_state) {
  if (type_ != nullptr) {
    return draw_user_command(*type_, user_state, client <= options_.readers, prng, words);
  }
  if (options_.write_ppm != 0 && client > options_.readers &&
      chance_ppm(prng, options_.write_ppm)) {
    const std::size_t key = random_key(prng);
    words = {"SET", keys_[key], next_value(client, key, values)};
    return;
  }
  const bool may_read = commands_ == CommandMix::get_and_set || uses_registers();
  if (client <= options_.readers || (may_read && prng.chance({1, uses_registers() ? 2U : 4U}))) {
    words = {"GET", keys_[random_key(prng)]};
    return;
  }
  if (commands_ != CommandMix::all) return draw_register_write(client, prng, values, words);
  if (options_.keyspace_ppm != 0 && chance_ppm(values, options_.keyspace_ppm)) {
    return draw_keyspace_request(client, values, words);
  }
  if (chance_ppm(values, options_.any_command_ppm)) {
    return draw_from_command_table(client, values, words);
  }
  draw_basic_command(client, prng, values, words);
}

void CommandWorkload::draw_register_write(u32 client, Prng& prng, Prng& values,
                                          std::vector<std::string>& words) {
  const std::size_t key = random_key(prng);
  const bool values_repeat = options_.distinct_values != 0;
  const std::string expected = values_repeat ? repeated_value(values) : last_values_[key];
  words = {"SET", keys_[key], next_value(client, key, values)};
  if (commands_ < CommandMix::registers_with_cas || (expected.empty() && !values_repeat) ||
      prng.chance({1, 2})) {
    return;
  }
  words.insert(words.end(), {"IFEQ", expected});
  if (prng.chance({1, 2})) last_values_[key] = expected;  // Lets two CAS operations race.
}

void CommandWorkload::draw_basic_command(u32 client, Prng& prng, Prng& values,
                                         std::vector<std::string>& words) {
  const auto new_value = [&](std::size_t key) { return next_value(client, key, values); };
  const u64 roll = prng.below(100);
  words.clear();
  if (roll < 30) {
    words = {"GET", keys_[random_key(prng)]};
  } else if (roll < 48) {
    const std::size_t key = string_key(prng);
    words = {"SET", keys_[key], new_value(key)};
  } else if (roll < 53) {
    const std::size_t key = string_key(prng);
    words = {"SET", keys_[key], new_value(key), "NX"};
  } else if (roll < 58) {
    const std::size_t key = string_key(prng);
    words = {"SET", keys_[key], new_value(key), "GET"};
  } else if (roll < 64) {
    const std::size_t key = string_key(prng);
    const std::string expected = last_values_[key];
    words = {"SET", keys_[key], new_value(key), "IFEQ", expected};
  } else if (roll < 70) {
    const std::size_t key = string_key(prng);
    words = {"APPEND", keys_[key], new_value(key)};
  } else if (roll < 78) {
    words = {"INCRBY", keys_[counter_key(prng)]};
    words.push_back(std::to_string(1 + prng.below(9)));
  } else if (roll < 79) {
    // The value is rarely an integer, so this tests that replicas agree on errors.
    words = {"INCR", keys_[string_key(prng)]};
  } else if (roll < 83) {
    words = {"GETDEL", keys_[string_key(prng)]};
  } else if (roll < 87) {
    words = {"DEL"};
    for (int i = 0; i < 2; ++i) words.push_back(keys_[random_key(prng)]);
  } else if (roll < 89) {
    words = {"STRLEN", keys_[string_key(prng)]};
  } else if (roll < 91) {
    words = {"EXISTS", keys_[random_key(prng)]};
  } else if (roll < 95) {
    words = {"MGET"};
    for (int i = 0; i < 3; ++i) words.push_back(keys_[random_key(prng)]);
  } else {
    words = {chance_ppm(values, options_.msetnx_ppm) ? "MSETNX" : "MSET"};
    for (int i = 0; i < 2; ++i) {
      const std::size_t key = string_key(prng);
      words.push_back(keys_[key]);
      words.push_back(new_value(key));
    }
  }
}

}  // namespace snowflk::sim
