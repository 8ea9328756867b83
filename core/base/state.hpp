// Each class lists the members that make up its state, right after their declarations.
//
//   class VoteSet {
//     ...
//    private:
//     u16 granted_ = 0;
//     std::vector<NodeId> names_;  // reused from call to call
//     SNOWFLK_STATE(granted_, SNOWFLK_NOT_STATE(names_));
//   };
//
// The simulator uses these lists to compare, hash and print whole simulated clusters
// (sim/engine/state). A list names every member in declaration order. SNOWFLK_NOT_STATE excludes
// members such as scratch buffers, options and derived data. An incomplete list fails to compile
// where it is used, because a structured binding must name every member.
#pragma once

namespace snowflk {

/// Friend through which the simulator visits private members (sim/engine/state/walk.hpp).
struct StateAccess;

}  // namespace snowflk

#define SNOWFLK_STATE(...)                             \
  friend struct ::snowflk::StateAccess;                \
  template <class Visit>                               \
  void visit_members(Visit& visit) const {             \
    visit(__VA_ARGS__);                                \
  }                                                    \
  template <class Self>                                \
  static void bind_members(const Self& self) {         \
    [[maybe_unused]] const auto& [__VA_ARGS__] = self; \
  }                                                    \
  static constexpr char kMembers[] = #__VA_ARGS__

/// Expands to its arguments. The simulator finds excluded members by parsing the stringified list.
#define SNOWFLK_NOT_STATE(...) __VA_ARGS__
