// The search's containers, compared with those of the standard library.
#include "sim/checkers/history/value_table.hpp"

#include <map>
#include <set>

#include "core/base/prng.hpp"
#include "sim/checkers/history/index_set.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {

TEST_CASE("equal values have equal ids, however they were appended") {
  Prng prng{1, 0, 0};
  ValueTable table;
  std::vector<std::string> texts{""};
  std::map<std::string, ValueId> ids;
  for (int round = 0; round < 3000; ++round) {
    const auto prefix = static_cast<ValueId>(prng.below(texts.size()));
    const std::string suffix(prng.below(11), prng.chance({1, 8}) ? 'b' : 'a');
    const std::string text = texts[prefix] + suffix;
    const ValueId id = prng.chance({1, 4}) ? table.intern(text) : table.append(prefix, suffix);
    if (ids.emplace(text, texts.size()).second) texts.push_back(text);
    REQUIRE(id == ids[text]);
    const auto other = static_cast<ValueId>(1 + prng.below(texts.size() - 1));
    REQUIRE(table.text(other) == texts[other]);
  }
}

TEST_CASE("an index set finds its next member across any gap") {
  constexpr u32 kLimit = 3 * 4096;
  Prng prng{1, 0, 0};
  IndexSet set;
  for (int round = 0; round < 300; ++round) {
    set.reset(kLimit);
    std::set<u32> members{UINT32_MAX};
    for (u32 count = 0; count < 12; ++count) {
      const auto index = count % 3 == 2 ? *members.begin() : static_cast<u32>(prng.below(kLimit));
      set.toggle(index);
      if (members.erase(index) == 0) members.insert(index);
      for (const u32 from : {0U, index, index + 1, kLimit}) {
        REQUIRE(set.next(from) == *members.lower_bound(from));
      }
    }
  }
}

}  // namespace snowflk::sim
