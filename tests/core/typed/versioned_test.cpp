// A versioned type: switching versions, snapshots, commands and descriptions.
#include "core/typed/versioned.hpp"

#include "core/machine/reply.hpp"
#include "core/typed/description.hpp"
#include "core/typed/typed_service.hpp"
#include "tests/catch.hpp"
#include "tests/typed/till.hpp"

namespace snowflk::typed {
namespace {

/// One replica of `State`, in a cluster on protocol version 5.
template <class State>
struct Running5 {
  Running5() { state.on_protocol_version_activated(machine::kFullStateMinVersion); }

  /// The reply in RESP, without its last line break.
  std::string call(std::initializer_list<std::string_view> words) {
    std::vector<Bytes> args;
    for (const std::string_view word : words) args.push_back(as_bytes(word));
    std::vector<std::byte> payload;
    if (const auto encoded = service->encode(args, payload); !encoded) return encoded.error().text;
    const auto decoded = decode_call(type_of<State>(), payload);
    REQUIRE(decoded);
    std::vector<std::byte> reply;
    const bool reads = type_of<State>().commands()[decoded->command].reads;
    const bool done = reads ? read(state, *decoded, WallTime{}, reply, nullptr)
                            : apply(state, *decoded, Context::at(++index, 0), 5, reply, nullptr);
    if (!done) return "skipped";
    std::vector<std::byte> resp;
    REQUIRE(machine::write_resp(reply, wire::Protocol::resp2, resp));
    return std::string{as_text(Bytes{resp}.first(resp.size() - 2))};
  }
  std::string switch_to(u32 version, bool anew = false) {
    const machine::LoadResult switched = state.switch_to({version, anew}, Context::at(++index, 0));
    return switched ? "" : switched.error();
  }
  std::string load(const std::string& bytes) {
    const machine::LoadResult loaded = state.load(bytes);
    return loaded ? "" : loaded.error();
  }
  [[nodiscard]] std::string saved() const {
    std::string out;
    state.save(out);
    return out;
  }

  std::unique_ptr<kv::Service> service = make_service(type_of<State>());
  VersionedState state{SupportedVersions{type_of<State>()}};
  u64 index = 0;
};

TEST_CASE("until the switch, a newer program has the state of the older one, byte for byte") {
  Running5<till::V1> older;
  Running5<till::V2> newer;
  CHECK(older.call({"sell", "tea", "3"}) == newer.call({"sell", "tea", "3"}));
  CHECK(older.saved() == newer.saved());
  CHECK(describe(type_of<till::V2>(), 1) == describe(type_of<till::V1>()));
  CHECK(newer.call({"sell", "tea", "3", "50"}) == "skipped");
  CHECK(newer.call({"refund", "tea"}) == "skipped");
  CHECK(newer.call({"last"}).contains("needs version 2"));
  CHECK(older.saved() == newer.saved());
}

TEST_CASE("a command whose new fields have their defaults needs no new version") {
  Running5<till::V2> newer;
  CHECK(newer.call({"sell", "tea", "3", "0"}) == ":3");
}

TEST_CASE("after the switch, the commands of both versions work on the upgraded state") {
  Running5<till::V2> newer;
  newer.call({"sell", "tea", "3"});
  CHECK(newer.switch_to(2).empty());
  CHECK(newer.call({"sell", "jam", "1"}) == ":4");
  CHECK(newer.call({"sell", "jam", "0", "200"}) == ":6");
  CHECK(newer.call({"sell", "jam", "0", "1", "1"}).contains("wrong number of arguments"));
  CHECK(newer.switch_to(2).empty());  // A second entry changes nothing.
  CHECK(newer.call({"total"}) == ":6");

  Running5<till::only2::Till> restarted;
  CHECK(restarted.load(newer.saved()).empty());
  CHECK(restarted.call({"last"}) == "*2\r\n:2\r\n:4");
  CHECK(restarted.saved() == newer.saved());
  CHECK(restarted.state.upgraded_at() == LogIndex{2});
}

TEST_CASE("a program names the version of an entry or a snapshot that it lacks") {
  Running5<till::V1> older;
  Running5<till::V2> newer;
  older.call({"sell", "tea", "3"});
  const std::string lacks = "version 2 of Till, and this program has only version 1";
  CHECK(older.switch_to(2) == "the entry switches to " + lacks);
  CHECK(newer.switch_to(2).empty());
  CHECK(older.load(newer.saved()) == "the saved state has " + lacks);
  CHECK(older.call({"total"}) == ":3");
  CHECK(Running5<till::only2::Till>{}.load(older.saved()) ==
        "the saved state has version 1 of Till, and this program has only version 2");
}

TEST_CASE("an upgrade that throws changes nothing") {
  Running5<till::V2> newer;
  newer.call({"sell", "unreadable", "3"});
  const std::string before = newer.saved();
  CHECK(newer.switch_to(2) == "upgrade() to version 2 of Till has thrown: no such item");
  CHECK(newer.saved() == before);
}

TEST_CASE("a state that an earlier program has saved without its version has version 1") {
  BoundedState earlier{type_of<till::V1>()};
  earlier.on_protocol_version_activated(machine::kFullStateMinVersion);
  std::string saved;
  earlier.save(saved);
  Running5<till::V2> newer;
  CHECK(newer.load(saved).empty());
  CHECK(newer.state.version() == 1);
}

// NOLINTBEGIN(readability-identifier-naming)
struct Tick {};
struct FirstClock {
  using commands = Commands<Tick>;
  std::int64_t ticks = 0;
  std::int64_t apply(const Tick&) { return ++ticks; }
};
/// Versions 2 and 3 differ only in behaviour.
struct LaterClock {
  static constexpr Version version{3};
  using previous = FirstClock;
  using commands = Commands<Tick>;
  std::int64_t tens = 0;
  static LaterClock upgrade(const FirstClock& older) { return {.tens = 1000 + older.ticks * 10}; }
  std::int64_t apply(const Tick&, const Context& context) { return tens += context.version; }
};
struct LastClock {
  static constexpr Version version{4};
  using previous = LaterClock;
  using commands = Commands<Tick>;
  std::string digits;
  static LastClock upgrade(const LaterClock& older) { return {std::to_string(older.tens)}; }
  std::string apply(const Tick&) { return digits += "!"; }
};
struct Reordered {
  static constexpr Version version{2};
  using previous = till::V1;
  using commands = Commands<till::Total, till::v1::Sell>;
  static Reordered upgrade(const till::V1&) { return {}; }
  static void apply(const till::v1::Sell&) {}
  [[nodiscard]] static int read(const till::Total&) { return 0; }
};
struct OwnVersion {
  static constexpr int version = 7;
  using previous = int;
  using commands = Commands<Tick>;
  static void apply(const Tick&) {}
};
// NOLINTEND(readability-identifier-naming)

TEST_CASE("one struct can stand for several versions, and a switch can skip some") {
  Running5<LastClock> steps;
  steps.call({"tick"});
  Running5<LastClock> at_once;
  CHECK(at_once.load(steps.saved()).empty());
  CHECK(steps.switch_to(2).empty());
  CHECK(steps.call({"tick"}) == ":1012");
  CHECK(steps.switch_to(3).empty());
  CHECK(steps.call({"tick"}) == ":1015");
  CHECK(at_once.switch_to(4).empty());
  CHECK(at_once.call({"tick"}) == "$5\r\n1010!");
}

TEST_CASE("a state that equals a new one is upgraded like any other") {
  Running5<LaterClock> clock;
  CHECK(clock.switch_to(3).empty());
  CHECK(clock.call({"tick"}) == ":1003");
}

TEST_CASE("a program without version 1 continues only from a fresh state") {
  Running5<LaterClock> clock;
  CHECK(clock.switch_to(3, true).empty());
  CHECK(clock.call({"tick"}) == ":3");

  Running5<till::only2::Till> without;
  Running5<till::V2> with;
  CHECK(with.load(without.saved()).empty());
  CHECK(without.switch_to(2).starts_with("the entry upgrades the state of version 1 of Till"));
  with.index = without.index;
  CHECK(without.switch_to(2, true).empty());
  CHECK(with.switch_to(2, true).empty());
  CHECK(with.saved() == without.saved());
}

TEST_CASE("a version must keep the commands of the one before it") {
  CHECK(invalid(type_of<Reordered>())
            .value_or("")
            .starts_with("version 2 of Till must keep the command sell at the same position"));
  CHECK(type_of<OwnVersion>().version().number == 1);
}

TEST_CASE("programs are compared in the version that the other one names") {
  const AnyType* const both = &type_of<till::V2>();
  const std::string first = describe(*both, 1);
  const std::string second = describe(*both, 2);
  CHECK(!type_mismatch(both, first, SchemaExtensionPolicy::refused));
  CHECK(!type_mismatch(both, second, SchemaExtensionPolicy::refused));
  CHECK(type_mismatch(both, second + "extra\n", SchemaExtensionPolicy::refused));
  CHECK(is_unsupported_version(&type_of<till::V1>(), second));
  CHECK(!is_unsupported_version(&type_of<FirstClock>(), second));
  CHECK(type_mismatch(&type_of<FirstClock>(), second, SchemaExtensionPolicy::allowed) ==
        "it replicates Till version 2, but this program replicates FirstClock");
}

}  // namespace
}  // namespace snowflk::typed
