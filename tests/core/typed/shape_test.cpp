// A saved state includes its schema. Fields may be reordered; any other change is rejected.
#include "snowflk/shape.hpp"

#include <array>
#include <cmath>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>

#include "core/typed/bounded.hpp"
#include "snowflk/replicated.hpp"
#include "tests/catch.hpp"

namespace snowflk::typed {
namespace {

struct Nothing {};

/// A state with one field.
template <class T>
struct Box {
  using commands = Commands<Nothing>;
  T content{};
  void apply(const Nothing&) {}
};

template <class T>
std::string saved_box(const T& content) {
  BoundedState machine{type_of<Box<T>>()};
  REQUIRE(machine.load_from_positional_format(encode(Box<T>{content})));
  machine.on_protocol_version_activated(machine::kFullStateMinVersion);
  std::string bytes;
  machine.save(bytes);
  return bytes;
}

/// The error from loading a saved Box<Before> as a Box<Now>, or an empty string.
template <class Before, class Now>
std::string refusal_of() {
  const machine::LoadResult loaded = BoundedState{type_of<Box<Now>>()}.load(saved_box(Before{}));
  return loaded ? std::string{} : loaded.error();
}

namespace first {
struct Spot {
  int x = 0, y = 0;
  bool operator<(const Spot& other) const { return std::tie(x, y) < std::tie(other.x, other.y); }
};
struct Plan {
  std::map<Spot, std::string> names;
  Spot home;
  std::vector<Plan> parts;
};
enum class Mode : u8 { off, on };
}  // namespace first

namespace swapped {
struct Spot {
  int y = 0, x = 0;
  bool operator<(const Spot& other) const { return std::tie(y, x) < std::tie(other.y, other.x); }
};
struct Plan {
  std::vector<Plan> parts;
  Spot home;
  std::map<Spot, std::string> names;
};
enum class Mode : u8 { on, off };
}  // namespace swapped

namespace grown {
struct Spot {
  int x = 0, y = 0, z = 0;
};
enum class Mode : u16 { off, on };  // NOLINT(performance-enum-size): the wider type is the change.
}  // namespace grown

TEST_CASE("fields that only changed places are found by name, and give the same bytes") {
  first::Plan plan{.names = {{{1, 9}, "a"}, {{2, 8}, "b"}}, .home = {3, 4}, .parts = {}};
  plan.parts.push_back({.names = {}, .home = {5, 6}, .parts = {}});
  const std::string bytes = saved_box(plan);

  BoundedState machine{type_of<Box<swapped::Plan>>()};
  REQUIRE(machine.load(bytes));
  std::string text;
  machine.state().save(text);
  Box<swapped::Plan> box;
  REQUIRE(decode(text, box));
  CHECK(box.content.home.x == 3);
  CHECK(box.content.parts.at(0).home.y == 6);
  CHECK(box.content.names.at({.y = 9, .x = 1}) == "a");
  text.clear();
  machine.save(text);
  CHECK(text == bytes);
}

TEST_CASE("any other change of a field is refused with the type and the field") {
  CHECK(refusal_of<first::Spot, grown::Spot>() ==
        "its Box lacks the field 'content.z', which this program's type has");
  CHECK(refusal_of<grown::Spot, first::Spot>() ==
        "its Box has the field 'content.z', which this program's type lacks");
  CHECK(refusal_of<i64, i32>() ==
        "its Box has the field 'content' as 'whole number of 64 bits', but this program declares "
        "it as "
        "'whole number of 32 bits'");
  // Both types of each pair have the same human-readable name.
  using std::chrono::duration;
  for (const std::string& said :
       {refusal_of<first::Mode, swapped::Mode>(), refusal_of<first::Mode, grown::Mode>(),
        refusal_of<std::array<int, 1>, std::vector<int>>(),
        refusal_of<std::array<int, 1>, std::array<int, 2>>(),
        refusal_of<std::vector<int>, std::set<int>>(),
        refusal_of<std::multiset<int>, std::set<int>>(),
        refusal_of<std::map<int, int>, std::unordered_map<int, int>>(),
        refusal_of<duration<i64>, duration<double>>()}) {
    CHECK(said.starts_with("its Box has the field 'content' as '"));
  }
}

struct AllKinds {
  std::variant<bool, first::Spot> either = first::Spot{};
  std::optional<std::string> maybe = "abc";
  std::pair<double, first::Mode> both;
  std::chrono::sys_seconds when;
  std::unordered_map<u8, std::vector<bool>> bits{{1, {true, false}}};
  std::array<std::set<u16>, 2> sets{{{1, 2}, {}}};
};

TEST_CASE("a schema has the text that snapshots store") {
  CHECK(shape_of_state<AllKinds>() ==
        "bits=hashed table from (positive whole number of 8 bits) to (list of (true|false))\n"
        "both=list (number of 64 bits, enum of 8 bits (off 0, on 1))\n"
        "either.x=whole number of 32 bits\n"
        "either.y=whole number of 32 bits\n"
        "either=one of (true|false, Spot{x, y})\n"
        "maybe=null or (text)\n"
        "sets=list of 2 (set of (positive whole number of 16 bits))\n"
        "when=units of 1/1 s in a whole number of 64 bits since 1970\n");
}

TEST_CASE("a state's size is computed without encoding it") {
  CHECK(size_of_fields(AllKinds{}) == encode(AllKinds{}).size());
}

TEST_CASE("a snapshot keeps the sign of a zero, which apply() can see") {
  std::string bytes;
  Encoder{bytes, FieldOrder::by_name}.add_fields(Box<double>{-0.0});
  Box<double> box;
  REQUIRE(Decoder{bytes, FieldOrder::by_name}.take_fields(box));
  CHECK(std::signbit(box.content));
}

TEST_CASE("a saved state that is cut short is refused") {
  const std::string bytes = saved_box(std::string{"abc"});
  BoundedState machine{type_of<Box<std::string>>()};
  CHECK(!machine.load(bytes.substr(0, bytes.size() - 1)));
  CHECK(!machine.load(bytes.substr(0, 20)));
  CHECK(!machine.load({}));
}

}  // namespace
}  // namespace snowflk::typed
