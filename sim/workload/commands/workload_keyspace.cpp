// Generates client commands that use key expiry, transactions and scans.
#include <array>
#include <utility>

#include "core/kv/command.hpp"
#include "sim/base/random.hpp"
#include "sim/base/time/clock.hpp"
#include "sim/workload/commands/command_workload.hpp"
#include "sim/workload/commands/random_call.hpp"

namespace snowflk::sim {
namespace {

std::string one_of(Prng& prng, std::initializer_list<std::string_view> words) {
  return std::string{words.begin()[prng.below(words.size())]};
}

/// Generates a typical value for the placeholder `name`, or returns nullopt for an unknown one.
/// Most TTLs expire during the run; absolute times are near `kWorldEpochMs`, where wall clocks
/// start.
std::optional<std::string> plausible_argument(std::string_view name, Prng& prng) {
  if (name == "seconds") return one_of(prng, {"1", "1", "2", "5", "1000"});
  if (name == "milliseconds") return std::to_string(log_uniform(prng, u64{1}, u64{4096}));
  if (name.starts_with("unix-")) {
    const i64 ms = kWorldEpochMs + static_cast<i64>(prng.below(1'500'000));
    return std::to_string(name == "unix-seconds" ? ms / 1000 : ms);
  }
  if (name == "amount") return one_of(prng, {"1", "-3", "0.5", "0.1", "-2.5e3"});
  if (name == "offset") return std::to_string(prng.below(40));
  if (name == "bit") return one_of(prng, {"0", "1"});
  if (name == "index" || name == "cursor") return "0";
  if (name == "count") return one_of(prng, {"1", "3", "100", "10000"});
  if (name == "pattern") return one_of(prng, {"*", "k*", "?[0-2]", "*1*"});
  if (name == "type") return one_of(prng, {"string", "string", "list"});
  return std::nullopt;
}

/// Generates edge cases, such as expiry times that are likely to equal an entry's timestamp.
std::optional<std::string> edge_case_argument(std::string_view name, Prng& prng) {
  const i64 near_future_ms = kWorldEpochMs + static_cast<i64>(prng.below(8'000));
  if (name.starts_with("unix-")) {
    return std::to_string(name == "unix-seconds" ? near_future_ms / 1000 : near_future_ms);
  }
  if (name == "milliseconds") return std::to_string(prng.below(24));
  if (name == "offset") return std::to_string(log_uniform(prng, u64{1}, u64{16'384}));
  return plausible_argument(name, prng);
}

bool is_encodable(const std::vector<std::string>& words) {
  std::vector<std::byte> bytes;
  return kv::encode_command(std::vector<std::string_view>(words.begin(), words.end()), bytes)
      .has_value();
}

}  // namespace

/// Generates one non-transactional command. Flushes are made rare so that the store can grow.
void CommandWorkload::draw_single_keyspace_command(u32 client, Prng& prng,
                                                   std::vector<std::string>& words) {
  std::size_t key = 0;
  const auto generate_argument = [&](std::string_view name) -> std::string {
    if (name == "key" || name == "newkey") return keys_[key = random_key(prng)];
    if (name == "comparison") return last_values_[key];
    if (name == "value") return random_value(client, key, prng, words.size() < 4);
    const auto word = chance_ppm(prng, options_.edge_ppm) ? edge_case_argument(name, prng)
                                                          : plausible_argument(name, prng);
    return word && !prng.chance({1, 16}) ? *word : random_number(prng);
  };
  if (prng.chance({1, 4})) {
    words = {"set", generate_argument("key"), generate_argument("value"), "KEEPTTL"};
    if (prng.chance({1, 4})) return;
    words.back() = "PX";
    return words.push_back(generate_argument("milliseconds"));
  }
  do {
    draw_command_from_syntax(prng, 3, generate_argument, words, CommandSet::keyspace,
                             options_.command_bias_seed);
  } while (words[0].starts_with("flush") && prng.chance({2, 3}));
}

void CommandWorkload::draw_keyspace_request(u32 client, Prng& prng,
                                            std::vector<std::string>& words) {
  const bool has_watched_keys = !watch_conditions_[client].empty();
  const bool is_read_only =
      options_.exec_ro_ppm != 0 && prng.chance({options_.exec_ro_ppm, 1'000'000});
  if (!is_read_only && !prng.chance({1, has_watched_keys ? 2U : 10U})) {
    if (!prng.chance({1, 10})) return draw_single_keyspace_command(client, prng, words);
    words = {"snowflk.watch", keys_[random_key(prng)]};
    return;
  }
  words = is_read_only ? std::vector<std::string>{} : std::exchange(watch_conditions_[client], {});
  words.insert(words.begin(), is_read_only ? "snowflk.exec_ro" : "snowflk.exec");
  std::vector<std::string> subcommand;
  for (u64 left = 1 + prng.below(is_read_only ? 12 : 5); left > 0; --left) {
    prng.chance({1, 2}) ? draw_single_keyspace_command(client, prng, subcommand)
                        : draw_basic_command(client, prng, prng, subcommand);
    const std::size_t before = words.size();
    words.push_back(std::to_string(subcommand.size()));
    words.insert(words.end(), subcommand.begin(), subcommand.end());
    if (!is_encodable(words)) words.resize(before);
  }
}

void CommandWorkload::answered(u32 client, const History& history, const Operation& operation) {
  if (options_.keyspace_ppm == 0 || history.word(operation, 0) != "snowflk.watch") return;
  std::string_view reply = history.reply(operation);
  if (!reply.starts_with('*')) return;
  std::vector<std::string>& words = watch_conditions_[client];
  for (u32 at = 1; at < operation.word_count; ++at) {
    reply.remove_prefix(reply.find(':') + 1);
    words.insert(words.end(), {"3", "UNCHANGED", std::string{history.word(operation, at)},
                               std::string{reply.substr(0, reply.find('\r'))}});
  }
}

}  // namespace snowflk::sim
