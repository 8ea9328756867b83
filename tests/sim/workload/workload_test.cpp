// The commands that simulated clients generate.
#include <algorithm>
#include <map>
#include <set>

#include "core/kv/command.hpp"
#include "core/kv/command_table.hpp"
#include "sim/checkers/history/model.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/workload/commands/command_workload.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

WorkloadOptions of_any_kind() {
  WorkloadOptions options;
  options.any_command_ppm = kMillion;
  options.keys = 8;
  options.long_value_bytes = 100'000;
  return options;
}

/// Calls take(words) for many random commands.
template <class Take>
void draw_many(const WorkloadOptions& options, Take take) {
  CommandWorkload workload{options};
  Prng commands{1, 0, 0};
  Prng values{2, 0, 0};
  std::vector<std::string> words;
  for (int i = 0; i < 5'000; ++i) {
    workload.draw(1, commands, values, words, nullptr);
    take(words);
  }
}

}  // namespace

TEST_CASE("clients use every command of the machine with every option, and the model knows them") {
  std::set<std::string> names;
  std::set<std::string> options;
  WorkloadOptions all = of_any_kind();
  all.keyspace_ppm = kMillion;
  all.exec_ro_ppm = kMillion / 100;
  draw_many(all, [&](const std::vector<std::string>& words) {
    names.insert(words[0]);
    if (words[0] == "set") options.insert(words.begin() + 3, words.end());
    const std::vector<std::string_view> views{words.begin(), words.end()};
    std::vector<std::byte> bytes;
    if (!kv::encode_command(views, bytes)) return;  // A server refuses it at once.
    CAPTURE(words[0], words.size());
    CHECK(parse_command(views));
  });
  for (const kv::CommandSpec& spec : kv::command_table().rows()) {
    const bool drawn = kv::find_op(spec.op) != nullptr && (spec.flags & kv::kAdmin) == 0;
    CHECK(names.contains(std::string{spec.name}) == drawn);
  }
  for (const char* const option :
       {"NX", "XX", "IFEQ", "GET", "KEEPTTL", "EX", "PX", "EXAT", "PXAT"}) {
    CHECK(options.contains(option));
  }
}

TEST_CASE("generated commands have keys, values and numbers of all kinds") {
  std::set<std::string> words_seen;
  std::size_t longest = 0;
  draw_many(of_any_kind(), [&](const std::vector<std::string>& words) {
    for (const std::string& word : words) longest = std::max(longest, word.size());
    words_seen.insert(words.begin(), words.end());
  });
  CHECK(longest > 50'000);
  CHECK(longest <= 100'000);
  CHECK(words_seen.contains(""));
  CHECK(words_seen.contains(std::string(256, 'k')));
  CHECK(words_seen.contains(std::string("k0\0", 3)));
  CHECK(words_seen.contains("9223372036854775807"));
  CHECK(words_seen.contains("-9223372036854775808"));
}

TEST_CASE("a command may have many keys") {
  WorkloadOptions options;
  options.any_command_ppm = kMillion;
  options.keys = 100'000;
  std::size_t most = 0;
  draw_many(options, [&](const auto& words) { most = std::max(most, words.size()); });
  CHECK(most > 5'000);
}

TEST_CASE("a client with a pipeline sends several reads or several writes before it has answers") {
  WorldOptions options;
  options.workload.operations = 300;
  options.workload.think_mean = milliseconds(5);
  options.workload.pipeline = 8;
  World world{options};
  while (world.step(VirtualTime{seconds(20).value})) {
  }
  const History& history = world.history();
  REQUIRE(history.operations().size() == 300);
  std::map<u64, u64> busy_until;  // by process: the event that ended its last operation
  u64 at_once = 0;
  for (const Operation& operation : history.operations()) {
    CHECK(busy_until[operation.process] <= operation.invoked_event);
    busy_until[operation.process] = operation.returned_event;
    const u64 client = operation.process % kProcessIdStride;
    CHECK(client <= options.workload.clients);
    if (operation.process == client) continue;
    at_once += 1;
    // This command was pipelined with the previous one.
    const auto before = std::ranges::find_if(history.operations(), [&](const Operation& other) {
      return other.process == operation.process - kProcessIdStride &&
             other.invoked_at == operation.invoked_at;
    });
    REQUIRE(before != history.operations().end());
    const auto is_read = [&](const Operation& one) {
      std::vector<std::string_view> words;
      history.words(one, words);
      return parse_command(words)->reads_only();
    };
    CHECK(is_read(*before) == is_read(operation));
  }
  CHECK(at_once > 100);
}

}  // namespace snowflk::sim
