#include "core/typed/bounded.hpp"

#include <algorithm>

#include "snowflk/map.hpp"
#include "snowflk/replicated.hpp"
#include "tests/catch.hpp"

namespace snowflk::typed {
namespace {

struct Keep {
  std::string text;
};
struct Drop {};
struct Count {};
struct Replace {
  std::string text;
};

/// Counts how often a state is copied.
struct RepairSource {
  static int& count() {
    static int copies = 0;
    return copies;
  }
  static constexpr auto fields() { return std::tuple{}; }
  RepairSource() = default;
  RepairSource(const RepairSource&) { count() += 1; }
  RepairSource& operator=(const RepairSource&) = default;
  ~RepairSource() = default;
};

struct Pile {
  using commands = Commands<Keep, Drop, Count, Replace>;
  std::vector<std::string> texts;
  RepairSource copies;
  void apply(const Replace& replace) { texts.back() = replace.text; }
  std::int64_t apply(const Keep& keep) {
    texts.push_back(keep.text);
    return static_cast<std::int64_t>(texts.size());
  }
  void apply(const Drop&) {
    if (!texts.empty()) texts.pop_back();
  }
  std::int64_t read(const Count&) const { return static_cast<std::int64_t>(texts.size()); }
};

/// Records the last reply as a string.
class CapturedAnswer final : public Answer {
 public:
  void done() override { said = "done"; }
  void nothing() override { said = "nothing"; }
  void number(std::int64_t number) override { said = std::to_string(number); }
  void text(std::string_view text) override { said = text; }
  void list(std::size_t) override { said = "list"; }
  void error(std::string_view text) override { said = text; }
  std::string said;
};

std::string keep(BoundedState& machine, std::size_t bytes, i64 time_ms = 0) {
  CapturedAnswer heard;
  REQUIRE(machine.apply(0, encode(Keep{std::string(bytes, 'x')}), Context::at(1, time_ms), heard));
  return heard.said;
}
std::string replace(BoundedState& machine, std::size_t bytes, i64 time_ms) {
  CapturedAnswer heard;
  const std::string fields = encode(Replace{std::string(bytes, 'y')});
  REQUIRE(machine.apply(3, fields, Context::at(1, time_ms), heard));
  return heard.said;
}
std::string saved(const BoundedState& machine) {
  std::string bytes;
  machine.save(bytes);
  return bytes;
}
void drop(BoundedState& machine) {
  CapturedAnswer heard;
  REQUIRE(machine.apply(1, {}, {}, heard));
  CHECK(heard.said == "done");
}

constexpr std::size_t kMebibyte = 1 << 20;

/// A state with a bound of 4,000 bytes, in a cluster of `version`.
BoundedState small_pile(u16 version) {
  BoundedState machine{type_of<Pile>()};
  machine.set_bound(4000);
  machine.on_protocol_version_activated(version);
  return machine;
}
/// Like small_pile(), but filled with 100-byte strings until one is rejected.
BoundedState full_pile(u16 version) {
  BoundedState machine = small_pile(version);
  while (!keep(machine, 100).starts_with("OOM ")) {
  }
  return machine;
}

}  // namespace

TEST_CASE("a state that is too large takes only commands that add nothing") {
  BoundedState machine{type_of<Pile>()};
  machine.on_protocol_version_activated(GENERATE(u16{4}, u16{5}));
  std::string said;
  int kept = 0;
  while (!(said = keep(machine, kMebibyte)).starts_with("OOM ")) {
    kept += 1;
    REQUIRE(kept < 30);
  }
  CHECK(kept >= 16);
  CHECK(kept <= 21);  // The size is measured after each quarter of the limit.
  CHECK(said.find("the state of Pile has ") != std::string::npos);
  CHECK(keep(machine, 1).starts_with("OOM "));
  CapturedAnswer heard;
  REQUIRE(machine.state().read(2, {}, heard));
  CHECK(heard.said == std::to_string(kept));

  // A copy must behave like the original, because the simulator copies nodes.
  BoundedState copy = machine;
  CHECK(keep(copy, 1).starts_with("OOM "));
  while (kept > 15) {
    drop(machine);
    kept -= 1;
  }
  CHECK(keep(machine, 1) == "16");
  CHECK(keep(copy, 1).starts_with("OOM "));
}

TEST_CASE("records of the log may take more than a state in memory") {
  using Texts = Map<std::int32_t, std::string>;
  const AnyType& type = type_of<Texts>();
  BoundedState machine{type};
  const auto named = [&](std::string_view name) {
    const auto& commands = type.commands();
    const auto found = std::ranges::find(commands, name, &CommandShape::name);
    REQUIRE(found != commands.end());
    return static_cast<std::size_t>(found - commands.begin());
  };
  const std::string text(kMebibyte - 100, 'x');
  for (int key = 0; key < 24; ++key) {
    std::string fields;
    const std::string word = std::to_string(key);
    const std::string_view words[] = {word, text};
    REQUIRE(type.encode(named("put"), words, fields) == 2);
    CapturedAnswer heard;
    REQUIRE(machine.apply(named("put"), fields, {}, heard));
    CHECK(heard.said == "done");
  }
}

TEST_CASE("a command with other fields changes nothing, however large the state is") {
  BoundedState machine{type_of<Pile>()};
  CapturedAnswer heard;
  CHECK(!machine.apply(0, "x", {}, heard));
  while (!keep(machine, kMebibyte).starts_with("OOM ")) {
  }
  CHECK(!machine.apply(0, "x", {}, heard));
  CHECK(heard.said.empty());
}

TEST_CASE("a state that was saved and loaded after any command decides like the original") {
  BoundedState original = small_pile(5);
  std::string bytes = saved(original);
  int refused = 0;
  for (i64 step = 0; step < 400; ++step) {
    BoundedState restarted = small_pile(4);
    REQUIRE(restarted.load(bytes));
    const auto size = static_cast<std::size_t>(step * 37 % 150);
    const auto run = [&](BoundedState& machine) {
      if (step % 5 == 4) drop(machine);
      return step % 2 == 0 ? keep(machine, size + 200, step * 90)
                           : replace(machine, size, step * 90);
    };
    const std::string said = run(original);
    REQUIRE(run(restarted) == said);
    refused += said.starts_with("OOM ") ? 1 : 0;
    bytes = saved(original);
    REQUIRE(saved(restarted) == bytes);
  }
  CHECK(refused > 10);
}

TEST_CASE("replicas that have lost their count agree once protocol version 5 begins") {
  BoundedState original = full_pile(4);
  std::string by_place;
  original.state().save(by_place);
  BoundedState restarted = small_pile(4);
  REQUIRE(restarted.load_from_positional_format(by_place));
  // Until then, it behaves like a member on protocol version 4.
  BoundedState early = restarted;
  CHECK(!keep(early, 100).starts_with("OOM "));

  original.on_protocol_version_activated(5);
  restarted.on_protocol_version_activated(5);
  CHECK(saved(restarted) == saved(original));
  CHECK(keep(restarted, 100).starts_with("OOM "));
}

TEST_CASE("past the bound, few commands cost a copy of the state") {
  BoundedState machine = full_pile(5);
  const int before = RepairSource::count();
  for (i64 time_ms = 0; time_ms < 2500; time_ms += 10) {
    REQUIRE(keep(machine, 100, time_ms).starts_with("OOM "));
    REQUIRE(replace(machine, 100, time_ms) == "done");
  }
  CHECK(RepairSource::count() - before == 3);
}

TEST_CASE("a rejection is cached for a second, for same-type commands at least as long") {
  // Strings of 5,000, 100 and 10 bytes were stored under a higher size limit.
  BoundedState machine{type_of<Pile>()};
  for (const std::size_t bytes : {5000U, 100U, 10U}) keep(machine, bytes);
  machine.set_bound(4000);
  machine.on_protocol_version_activated(5);
  REQUIRE(replace(machine, 50, 0).starts_with("OOM "));
  drop(machine);
  CHECK(replace(machine, 90, 999).starts_with("OOM "));
  BoundedState later = machine;
  CHECK(replace(later, 90, 1000) == "done");
  CHECK(replace(machine, 49, 999) == "done");
}

}  // namespace snowflk::typed
