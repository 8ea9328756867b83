// Encoding of all supported types, as bytes and as command arguments.
#include "snowflk/codec.hpp"

#include <array>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>

#include "snowflk/random.hpp"
#include "snowflk/text.hpp"
#include "tests/catch.hpp"

namespace snowflk {
namespace {

enum class Colour : std::uint8_t { red = 1, green };

struct Small {
  int count = 1;
  std::string text = "x";
  bool operator==(const Small&) const = default;
};

struct Tree {
  int number = 0;
  std::vector<Tree> branches;
  bool operator==(const Tree&) const = default;
};

class Account {
 public:
  Account() = default;
  explicit Account(std::int64_t cents) : cents_(cents) {}
  static constexpr auto fields() { return std::tuple{Member{"cents", &Account::cents_}}; }
  bool operator==(const Account&) const = default;

 private:
  std::int64_t cents_ = 0;
};

struct Everything {
  std::int64_t whole = 0;
  std::uint8_t byte = 0;
  bool truth = false;
  double real = 0;
  std::string text;
  Colour colour = Colour::red;
  std::chrono::seconds span{};
  std::chrono::sys_time<std::chrono::milliseconds> moment{};
  std::optional<int> maybe;
  std::optional<std::string> maybe_text;
  std::variant<int, std::string, int> one_of;
  std::pair<int, std::string> pair;
  std::array<std::int16_t, 3> triple{};
  std::vector<bool> bits;
  std::map<std::string, int> by_text;
  std::map<int, std::string> by_number;
  std::unordered_map<std::string, int> hashed;
  std::set<std::string> set;
  Small small;
  std::vector<Small> smalls;
  Tree tree;
  Account account;
  bool operator==(const Everything&) const = default;
};

Everything drawn(std::uint64_t seed) {
  Everything value;
  Random random{seed};
  random.draw(value);
  return value;
}

TEST_CASE("equal numbers have equal bytes, also 0 and -0") {
  const Everything plus;
  Everything minus;
  minus.real = -0.0;
  CHECK(encode(plus) == encode(minus));
}

TEST_CASE("the fields of a struct have their names") {
  const auto names = [](const auto& value) {
    std::string text;
    visit_fields(value,
                 [&](std::string_view name, const auto&) { text += std::string{name} + " "; });
    return text;
  };
  CHECK(names(Small{}) == "count text ");
  CHECK(names(Account{}) == "cents ");
  CHECK(field_count<Everything>() == 22);
  CHECK(type_name<Everything>() == "Everything");
  CHECK(type_name<std::map<int, Small>>() == "map");
  CHECK(enumerator_name<Colour::green>() == "green");
  CHECK(enumerator_name<static_cast<Colour>(9)>().empty());
}

TEST_CASE("values round-trip through the binary encoding and through text arguments") {
  for (std::uint64_t seed = 0; seed < 500; ++seed) {
    const Everything value = drawn(seed);
    Everything decoded;
    REQUIRE(decode(encode(value), decoded));
    REQUIRE(decoded == value);
    Everything read;
    const std::string word = to_word(value);
    INFO(word);
    REQUIRE(from_word(word, read));
    REQUIRE(read == value);
    visit_fields(value, [&](std::string_view name, const auto& field) {
      std::remove_cvref_t<decltype(field)> other{};
      INFO(name << " " << to_word(field));
      REQUIRE((from_word(to_word(field), other) && other == field));
    });
  }
}

TEST_CASE("any bytes are decoded or refused, with memory in proportion") {
  const std::string whole = encode(drawn(7));
  Random random{1};
  for (std::size_t size = 0; size < whole.size(); ++size) {
    Everything value;
    static_cast<void>(decode(std::string_view{whole}.substr(0, size), value));
    std::string damaged = whole;
    damaged[size] = static_cast<char>(random.next());
    if (decode(damaged, value)) CHECK(encode(value).size() <= damaged.size() + 64);
    const std::string word = to_word(value);
    static_cast<void>(from_word(std::string_view{word}.substr(0, size), value));
  }
  std::vector<std::string> many;
  Decoder huge{std::string_view{"\xff\xff\xff\xff", 4}};
  huge.take(many);
  CHECK_FALSE(huge.ok());
}

TEST_CASE("equal hash tables have equal bytes, however they have grown") {
  std::unordered_map<std::string, int> one;
  std::unordered_map<std::string, int> other;
  other.reserve(1000);
  for (int i = 0; i < 50; ++i) one[std::to_string(i)] = i;
  for (int i = 49; i >= 0; --i) other[std::to_string(i)] = i;
  std::string a;
  std::string b;
  Encoder{a}.add(one);
  Encoder{b}.add(other);
  CHECK(a == b);
  CHECK(to_word(one) == to_word(other));
}

struct Old {
  int first = 1;
  Small inner;
};
struct New {
  int first = 1;
  struct Inner {
    int count = 0;
    std::string text;
    int added = 7;
  } inner;
  std::string added = "new";
};

TEST_CASE("a field that was added at the end has its default in what was written before") {
  New value;
  REQUIRE(decode(encode(Old{.first = 5, .inner = {.count = 6, .text = "t"}}), value));
  CHECK(value.first == 5);
  CHECK(value.inner.count == 6);
  CHECK(value.inner.added == 7);
  CHECK(value.added == "new");
  Old old;
  CHECK_FALSE(decode(encode(New{}), old));
}

TEST_CASE("an argument that does not fit its type is rejected") {
  std::int8_t small = 0;
  CHECK_FALSE(from_word("128", small));
  CHECK_FALSE(from_word("", small));
  CHECK_FALSE(from_word("1 2", small));
  CHECK((from_word("-128", small) && small == -128));
  bool truth = false;
  CHECK_FALSE(from_word("yes", truth));
  Colour colour{};
  CHECK_FALSE(from_word("blue", colour));
  CHECK((from_word("green", colour) && colour == Colour::green));
  CHECK((from_word("1", colour) && colour == Colour::red));
  CHECK_FALSE(from_word("7", colour));
  for (const std::string text : {"", "null", "\"a\"", "\"", "a"}) {
    std::optional<std::string> word;
    CHECK((from_word(to_word(std::optional{text}), word) && word == text));
  }
  std::optional<int> maybe = 1;
  CHECK((from_word("null", maybe) && !maybe));
  Small inner;
  CHECK_FALSE(from_word(R"({"unknown":1})", inner));
  CHECK((from_word(R"( {"text" : "\u00e9\n", "count": 2} )", inner) && inner.text == "é\n"));
  Tree deep;
  std::string nested;
  for (int i = 0; i < 10'000; ++i) nested += R"({"branches":[)";
  CHECK_FALSE(from_word(nested, deep));
}

TEST_CASE("field types have readable names") {
  CHECK(kind_of<std::int64_t>() == "whole number of 64 bits");
  CHECK(kind_of<std::vector<std::string>>() == "list of text");
  CHECK(kind_of<std::map<std::string, Small>>() == "table from text to Small");
  CHECK(kind_of<Colour>() == "red|green");
  CHECK(kind_of<std::chrono::seconds>() == "seconds");
  CHECK(full_kind_of<std::vector<Small>>() ==
        "list of Small{count=whole number of 32 bits, text=text}");
  CHECK(full_kind_of<Tree>() == "Tree{number=whole number of 32 bits, branches=list of Tree}");
}

}  // namespace
}  // namespace snowflk
