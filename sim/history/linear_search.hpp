// The search for a valid order: the algorithm of Wing and Gong, with Lowe's memory of visited
// configurations.
//
// J. M. Wing, C. Gong, "Testing and verifying concurrent objects", JPDC 17 (1993); G. Lowe,
// "Testing for linearizability", CCPE 29 (2017). An operation may come next if it was invoked
// before the first return of the remaining operations. The search takes one that the model allows,
// removes it from the list, and goes on. If it can take none, it puts the last one back and tries
// the next.
//
// We differ from them in two points:
// - A configuration (the operations taken and the state) is remembered as a 128-bit fingerprint
//   that each step updates, not as a set with one bit per operation. So memory is bounded, and a
//   step costs the same in long histories. A forgotten configuration is harmless: it is searched
//   again. Mistaking one configuration for another would need a collision of 128 bits.
// - An operation of unknown outcome may have taken effect almost anywhere, or never, so each one
//   doubles the search space. At first they are taken only where they matter to a waiting call
//   (linear_search_optional.cpp). That finds nearly every existing order in a few steps per
//   operation. Only a search without this bound can prove that there is no order.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "core/base/describe.hpp"
#include "sim/history/linear_problem.hpp"
#include "sim/history/register_hints.hpp"

namespace snowflk::sim {

SNOWFLK_ENUM(Judgement, linearizable, not_linearizable, undecided);

struct Found {
  Judgement judgement = Judgement::undecided;
  u64 steps = 0;      // operations that the deciding search tried
  u64 steps_all = 0;  // the same of all searches, with and without bounds
  /// The furthest return that no order got past. Every prefix of the history that ends before it
  /// has an order.
  u64 blocked_at = 0;
};

/// A legal order that gets past as many returns as a search could, and is as long as it could find.
struct Furthest {
  Judgement judgement = Judgement::undecided;  // of all members
  std::vector<u32> order;                      // places in the members
  u64 blocked_at = 0;      // the first return that it does not get past; kNoEvent: it is whole
  u32 open = UINT32_MAX;   // how many required operations it lacks
  bool is_proven = false;  // no order gets further
};

/// Runs one search after another in the same memory.
class LinearSearch {
 public:
  /// `memo_slots_max`: how many configurations can be remembered, a power of two, 16 bytes each.
  LinearSearch(LinearProblem& problem, u64 memo_slots_max);

  /// Looks for an order of `members` (in the order of invocation), each treated as `parts` says.
  /// The result is undecided if the search without bounds takes `steps_max` steps. Up to four
  /// searches with bounds come before it, and each may take an eighth of that.
  Found run(std::span<const u32> members, std::span<const Part> parts, u64 steps_max);
  /// Like run(), but it keeps the order that got furthest. A search also ends once it has taken
  /// `patience` steps without getting further.
  Furthest furthest(std::span<const u32> members, std::span<const Part> parts, u64 steps_max,
                    u64 patience);

 private:
  static constexpr u32 kNone = UINT32_MAX;
  static constexpr u32 kHead = 0;
  static constexpr u32 kRoundReads = 0;
  static constexpr u32 kRoundWhole = 1;
  static constexpr u32 kRoundDue = 2;
  static constexpr u32 kRoundRest = 3;

  /// A call or a return of a required operation, in a doubly linked list in the order of events.
  struct Entry {
    u64 event = 0;
    u32 member = 0;  // place in `members`
    u32 next = 0;
    u32 previous = 0;
    bool is_call = false;
  };
  struct Fingerprint {
    u64 high = 0;
    u64 low = 0;
    void toggle(u64 a, u64 b);
    friend bool operator==(const Fingerprint&, const Fingerprint&) = default;
  };
  struct Configuration {
    Fingerprint cells;
    Fingerprint taken;  // the operations, and the number of the search
  };
  struct Taken {
    u32 member = 0;
    u32 undo = 0;          // the number of changed cells before it
    u32 optional = kNone;  // its place in `optional_`, or none
    u32 round = 0;         // the round that found it, if it is required
    u64 newest = 0;        // `newest_` before it
    u32 idle = 0;          // optional ones in a row, up to this one, that matter to no call
    Configuration before;  // the configuration without it
  };
  /// The position of the search among the calls before the first return. It goes through them in
  /// rounds: first operations that never write, then writes, the likely ones first.
  struct Choice {
    u32 round = 0;
    u32 entry = kHead;
  };
  /// A call before the first return, and its effect if it came next.
  struct Waiting {
    u32 member = 0;
    bool allowed = false;
    u64 result = 0;  // a hash of the changes that it would make
  };
  struct Changed {
    u32 cell = 0;
    ValueId before = kAbsent;
    ValueId after = kAbsent;
  };
  /// The effect of a one-key operation on that key's value, from the last time it was tried on it.
  struct Effect {
    u32 operation = kNone;  // its number in the problem
    ValueId before = kAbsent;
    ValueId after = kAbsent;
    bool fits = false;  // the reply was the recorded one
  };
  /// The same for an operation of any keys, by the values of all cells.
  struct WideEffect {
    u32 operation = kNone;
    bool fits = false;
    Fingerprint before;
    u64 steps = 0;
    std::vector<Changed> changes;
  };
  static constexpr u64 kEffectSlots = 4096;
  static constexpr u64 kMemoSlotsFirst = 1024;
  /// What furthest() keeps while its searches run.
  struct Trail {
    Furthest best;
    u64 patience = 0;
    u64 progress_at = 0;     // the step at which this search last got further
    std::size_t shared = 0;  // so many operations of `taken_` begin the best order too
    bool is_wary = false;    // the hints may cut only what cannot get further than the best order
  };
  friend struct SearchState;
  friend class SearchKeyspace;
  static constexpr u32 kAnyIdle = UINT32_MAX;
  static constexpr u64 kBoundedShare = 8;

  [[nodiscard]] bool needs_bound() const;
  [[nodiscard]] bool ends_chance(const LinearOperation& op) const;
  void look_for_order(u64 steps_max, Found& found);
  bool follow(u64 limit, u64 furthest_limit);
  [[nodiscard]] bool is_dead_end(ValueId overwritten) const;
  void set_up(std::span<const u32> members, std::span<const Part> parts);
  void link(u64 event, u32 member, bool is_call);
  void merge_events();
  void drop_unseen();
  void drop_needless_repeats();
  void chain_twins();
  void lift(u32 member);
  void put_back(u32 member);
  [[nodiscard]] bool allowed(u32 member);
  bool apply_wide(u32 member);
  bool replies_as_recorded(const LinearOperation& op);
  void assign(u32 cell, ValueId value);
  void undo_to(std::size_t count, const Configuration& configuration);
  [[nodiscard]] bool first_visit();
  bool remember(Fingerprint configuration);
  [[nodiscard]] u32 first_return() const;
  [[nodiscard]] u32 due_call(u32 limit) const;
  [[nodiscard]] u32 round_of(u32 entry, u32 due, u32 limit) const;
  [[nodiscard]] Choice beginning() const {
    return Choice{.round = 0, .entry = entries_[kHead].next};
  }
  bool take(u32 member, u32 round, u32 optional);
  bool take_call(Choice& choice, u32 limit);
  bool take_optional(u32 from, u32 limit);
  [[nodiscard]] Waiting as_next(u32 member);
  void note_waiting(u32 limit);
  [[nodiscard]] bool matters();
  [[nodiscard]] bool is_near(u32 member) const;
  [[nodiscard]] bool worth_taking();
  Taken give_back_last();
  bool give_back(Choice& choice, u32& optional);
  void clean_up();
  [[nodiscard]] const LinearOperation& operation(u32 member) const {
    return problem_.operations[members_[member]];
  }

  LinearProblem& problem_;
  std::span<const u32> members_;
  std::vector<Part> parts_;
  std::vector<Entry> entries_;  // entry 0 is the head; each member has a call and a return
  std::vector<u32> calls_;      // entry of a member's call
  std::vector<u32> returns_;    // entry of a member's return
  std::vector<u32> optional_;   // members of unknown outcome, in the order of invocation
  std::vector<u32> twin_;       // for each of `optional_`: the one before it with equal words
  std::vector<bool> optional_taken_;
  std::vector<u64> chances_end_;  // the returns of the repeated members, ascending
  std::vector<u64> last_chance_;  // by place in `optional_`: the last return up to there
  std::vector<Waiting> waiting_;  // the waiting calls, before an optional operation is taken
  std::vector<Taken> taken_;
  std::vector<Changed> changes_;
  std::vector<ValueId> cells_;       // the value of each key
  std::vector<bool> marked_cells_;   // used by drop_unseen; all false between runs
  std::vector<bool> marked_values_;  // likewise
  std::vector<u64> near_;            // by cell: equals `near_now_` if a waiting call uses it
  u64 near_now_ = 0;
  bool all_near_ = false;  // a waiting call uses all keys
  RegisterHints hints_;
  std::optional<Trail> trail_;
  u64 memo_slots_max_;
  u64 visited_ = 0;  // configurations that this search has put into memo_
  std::vector<Fingerprint> memo_;
  std::vector<Effect> effects_;           // by operation and value; a slot keeps the last one
  std::vector<WideEffect> wide_effects_;  // likewise; empty until a search is long
  std::string reply_;
  Configuration configuration_;
  u64 present_ = 0;  // cells that hold a value
  u64 newest_ = 0;   // the last invocation of the required operations taken
  u64 generation_ = 0;
  u64 steps_ = 0;
  u32 idle_max_ = kAnyIdle;  // the most that Taken::idle may be; kAnyIdle: no limit
  u32 open_ = 0;             // required operations that are not taken
};

}  // namespace snowflk::sim
