// The recovery decision table, with a compile-time check that exactly one row covers each case.
#include "core/bitcask/recovery/classify.hpp"

#include <array>
#include <initializer_list>

#include "core/base/assert.hpp"

namespace snowflk::bitcask {
namespace {

using enum DurabilityProof;

// A bitset of enum values.
template <class Enum>
struct EnumSet {
  u8 bits = 0;
  constexpr EnumSet(std::initializer_list<Enum> values) {
    for (const Enum value : values) {
      bits = static_cast<u8>(bits | (1U << static_cast<unsigned>(value)));
    }
  }
  [[nodiscard]] constexpr bool has(Enum value) const {
    return ((static_cast<unsigned>(bits) >> static_cast<unsigned>(value)) & 1U) != 0;
  }
};

struct Row {
  EnumSet<DurabilityProof> standing;
  EnumSet<HeadState> head;
  EnumSet<RegionBody> body;
  Verdict verdict;
  std::string_view rule;

  [[nodiscard]] constexpr bool covers(DurabilityProof s, HeadState h, RegionBody b) const {
    return standing.has(s) && head.has(h) && body.has(b);
  }
};

constexpr auto kBoth = HeadState::both;
constexpr auto kOne = HeadState::one;
constexpr auto kBlank = HeadState::blank;
constexpr auto kGarbage = HeadState::garbage;
constexpr auto kIntact = RegionBody::intact;
constexpr auto kUnwritten = RegionBody::unwritten;
constexpr auto kCorruptBody = RegionBody::rotten;
constexpr auto kEmpty = RegionBody::empty;
constexpr auto kUnknown = RegionBody::unknown;

// A new segment is all zero, and its space is never reused. So bytes that an interrupted write did
// not reach are still zero. Bytes that are neither zero nor what was written do not come from a
// crash.
constexpr std::array<Row, 12> kRows{{
    {{dead},
     {kBoth, kOne, kBlank, kGarbage},
     {kIntact, kUnwritten, kCorruptBody, kUnknown},
     Verdict::dead,
     "dead-whatever-it-holds"},
    {{dead, unwitnessed}, {kBlank}, {kEmpty}, Verdict::end, "nothing-was-written-here"},

    {{witnessed, unwitnessed}, {kBoth}, {kIntact}, Verdict::ok, "intact"},
    // One intact header copy verifies all other sectors, so the bad copy is not repaired. If the
    // batch is not proven durable, the recovery batch rewrites its entries anyway.
    {{witnessed}, {kOne}, {kIntact}, Verdict::ok, "intact-one-head-lost"},
    {{unwitnessed}, {kOne}, {kIntact}, Verdict::ok, "intact-one-head-missing"},

    // The batch is proven durable, so any damage is corruption, even zeroed sectors.
    {{witnessed}, {kBoth, kOne}, {kUnwritten}, Verdict::rotten, "witnessed-but-blank"},
    {{witnessed}, {kBoth, kOne}, {kCorruptBody}, Verdict::rotten, "witnessed-but-rotten"},
    {{witnessed},
     {kBlank, kGarbage},
     {kEmpty, kUnknown},
     Verdict::rotten,
     rules::kDurableBatchLost},

    // The batch is not proven durable, so zeroed sectors indicate a torn write.
    {{unwitnessed}, {kBoth, kOne}, {kUnwritten}, Verdict::torn, "cut-off-while-written"},
    {{unwitnessed}, {kBoth, kOne}, {kCorruptBody}, Verdict::rotten, "neither-old-nor-new"},
    {{unwitnessed}, {kBlank}, {kUnknown}, Verdict::torn, "head-never-written"},
    {{unwitnessed}, {kGarbage}, {kUnknown}, Verdict::rotten, "head-neither-old-nor-new"},
}};

constexpr std::array kDurabilityProofs{dead, witnessed, unwitnessed};
constexpr std::array kHeads{kBoth, kOne, kBlank, kGarbage};
constexpr std::array kBodies{kIntact, kUnwritten, kCorruptBody, kEmpty, kUnknown};

constexpr unsigned rows_that_cover(DurabilityProof s, HeadState h, RegionBody b) {
  unsigned count = 0;
  for (const Row& row : kRows) count += row.covers(s, h, b) ? 1U : 0U;
  return count;
}

constexpr bool each_case_has_one_row() {
  for (const DurabilityProof s : kDurabilityProofs) {
    for (const HeadState h : kHeads) {
      for (const RegionBody b : kBodies) {
        if (is_valid_combination(h, b) && rows_that_cover(s, h, b) != 1) return false;
      }
    }
  }
  return true;
}
static_assert(each_case_has_one_row(), "exactly one row covers each case");

}  // namespace

Classification classify(DurabilityProof standing, HeadState head, RegionBody body) {
  SNOWFLK_ASSERT(is_valid_combination(head, body));
  for (const Row& row : kRows) {
    if (row.covers(standing, head, body)) return {.verdict = row.verdict, .rule = row.rule};
  }
  SNOWFLK_ASSERT(false);
  return {};
}

}  // namespace snowflk::bitcask
