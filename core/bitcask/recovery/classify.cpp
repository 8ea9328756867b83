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

struct DecisionRow {
  EnumSet<DurabilityProof> durability;
  EnumSet<BatchHeaderState> head;
  EnumSet<RegionBody> body;
  Verdict verdict;
  std::string_view rule;

  [[nodiscard]] constexpr bool covers(DurabilityProof s, BatchHeaderState h, RegionBody b) const {
    return durability.has(s) && head.has(h) && body.has(b);
  }
};

constexpr auto kBothHeadersIntact = BatchHeaderState::both;
constexpr auto kOneHeaderIntact = BatchHeaderState::one;
constexpr auto kBlankHeader = BatchHeaderState::blank;
constexpr auto kGarbageHeader = BatchHeaderState::garbage;
constexpr auto kIntactBody = RegionBody::intact;
constexpr auto kUnwrittenBody = RegionBody::unwritten;
constexpr auto kCorruptBody = RegionBody::rotten;
constexpr auto kEmptyBody = RegionBody::empty;
constexpr auto kUnknownBody = RegionBody::unknown;

// A new segment is all zero, and its space is never reused, so a torn write leaves each sector
// either zero or fully written. Any other content is corruption. Each row ends with the rule name
// that error messages and `snowflk inspect` print; "witnessed" means proven durable.
constexpr std::array<DecisionRow, 12> kDecisionTable{{
    {{dead},
     {kBothHeadersIntact, kOneHeaderIntact, kBlankHeader, kGarbageHeader},
     {kIntactBody, kUnwrittenBody, kCorruptBody, kUnknownBody},
     Verdict::dead,
     "dead-whatever-it-holds"},
    {{dead, unwitnessed}, {kBlankHeader}, {kEmptyBody}, Verdict::end, "nothing-was-written-here"},

    {{witnessed, unwitnessed}, {kBothHeadersIntact}, {kIntactBody}, Verdict::ok, "intact"},
    // One intact header copy verifies all other sectors, so the bad copy is not repaired. If the
    // batch is not proven durable, the recovery batch rewrites its entries anyway.
    {{witnessed}, {kOneHeaderIntact}, {kIntactBody}, Verdict::ok, "intact-one-head-lost"},
    {{unwitnessed}, {kOneHeaderIntact}, {kIntactBody}, Verdict::ok, "intact-one-head-missing"},

    // The batch is proven durable, so any damage is corruption, even zeroed sectors.
    {{witnessed},
     {kBothHeadersIntact, kOneHeaderIntact},
     {kUnwrittenBody},
     Verdict::rotten,
     "witnessed-but-blank"},
    {{witnessed},
     {kBothHeadersIntact, kOneHeaderIntact},
     {kCorruptBody},
     Verdict::rotten,
     "witnessed-but-rotten"},
    {{witnessed},
     {kBlankHeader, kGarbageHeader},
     {kEmptyBody, kUnknownBody},
     Verdict::rotten,
     rules::kDurableBatchLost},

    // The batch is not proven durable, so zeroed sectors indicate a torn write.
    {{unwitnessed},
     {kBothHeadersIntact, kOneHeaderIntact},
     {kUnwrittenBody},
     Verdict::torn,
     "cut-off-while-written"},
    {{unwitnessed},
     {kBothHeadersIntact, kOneHeaderIntact},
     {kCorruptBody},
     Verdict::rotten,
     "neither-old-nor-new"},
    {{unwitnessed}, {kBlankHeader}, {kUnknownBody}, Verdict::torn, "head-never-written"},
    {{unwitnessed}, {kGarbageHeader}, {kUnknownBody}, Verdict::rotten, "head-neither-old-nor-new"},
}};

constexpr std::array kDurabilityProofs{dead, witnessed, unwitnessed};
constexpr std::array kAllBatchHeaderStates{kBothHeadersIntact, kOneHeaderIntact, kBlankHeader,
                                           kGarbageHeader};
constexpr std::array kAllBodyStates{kIntactBody, kUnwrittenBody, kCorruptBody, kEmptyBody,
                                    kUnknownBody};

constexpr unsigned count_matching_rows(DurabilityProof s, BatchHeaderState h, RegionBody b) {
  unsigned count = 0;
  for (const DecisionRow& row : kDecisionTable) count += row.covers(s, h, b) ? 1U : 0U;
  return count;
}

constexpr bool each_case_has_one_row() {
  for (const DurabilityProof s : kDurabilityProofs) {
    for (const BatchHeaderState h : kAllBatchHeaderStates) {
      for (const RegionBody b : kAllBodyStates) {
        if (is_valid_combination(h, b) && count_matching_rows(s, h, b) != 1) return false;
      }
    }
  }
  return true;
}
static_assert(each_case_has_one_row(),
              "exactly one row of kDecisionTable must match each valid combination");

}  // namespace

Classification classify(DurabilityProof durability, BatchHeaderState head, RegionBody body) {
  SNOWFLK_ASSERT(is_valid_combination(head, body));
  for (const DecisionRow& row : kDecisionTable) {
    if (row.covers(durability, head, body)) return {.verdict = row.verdict, .rule = row.rule};
  }
  SNOWFLK_ASSERT(false);
  return {};
}

}  // namespace snowflk::bitcask
