#include "sim/engine/world/state.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "sim/engine/state/walk.hpp"

namespace snowflk::sim::state {
namespace {

struct Line {
  std::string_view part;
  std::string_view value;
};

Line take_line(std::string_view& rest) {
  const std::size_t end = rest.find('\n');
  const std::string_view line = rest.substr(0, end);
  rest = end == std::string_view::npos ? std::string_view{} : rest.substr(end + 1);
  const std::size_t separator_position = line.find(" = ");
  if (separator_position == std::string_view::npos) return Line{.part = line, .value = {}};
  return Line{.part = line.substr(0, separator_position),
              .value = line.substr(separator_position + 3)};
}

/// The fields of a world's components are dumped as one flat list in this order, with unlisted
/// fields last. Saved state digests depend on the order.
constexpr auto kDumpOrder = std::to_array<std::string_view>({"options",
                                                             "schedule",
                                                             "hosts",
                                                             "members",
                                                             "network",
                                                             "streams",
                                                             "clients",
                                                             "faults",
                                                             "fault_targeter",
                                                             "cuts",
                                                             "permanent_cuts",
                                                             "ongoing_faults",
                                                             "holds",
                                                             "crash_triggers",
                                                             "healed",
                                                             "auto_restart_enabled",
                                                             "may_have_outdated_members",
                                                             "counters",
                                                             "violation",
                                                             "fired_trigger",
                                                             "triggering_event"});

template <class T>
constexpr bool kIsFlattened =
    std::is_same_v<T, NodeSupervisor> || std::is_same_v<T, Membership> ||
    std::is_same_v<T, Links> || std::is_same_v<T, OngoingFaults> || std::is_same_v<T, Healing>;

consteval std::size_t rank_of(std::string_view name) {
  return static_cast<std::size_t>(std::ranges::find(kDumpOrder, name) - kDumpOrder.begin());
}

template <class Part>
void walk_fields_with_rank(Visitor& visitor, const Part& part, std::size_t rank);

template <bool kIsState, std::size_t kRank, class T>
void walk_field_if_rank(Visitor& visitor, std::string_view name, const T& member,
                        std::size_t rank) {
  if constexpr (kIsFlattened<T>) {
    walk_fields_with_rank(visitor, member, rank);
  } else if (rank == kRank) {
    walk_member<kIsState>(visitor, name, member);
  }
}

/// Visits the fields of `part` whose index in `kDumpOrder` is `rank`.
template <class Part>
void walk_fields_with_rank(Visitor& visitor, const Part& part, std::size_t rank) {
  StateAccess::visit(part, [&]<class... Members>(const Members&... members) {
    static constexpr const auto& kList = StateAccess::kList<Part, sizeof...(Members)>;
    [&]<std::size_t... kAt>(std::index_sequence<kAt...>) {
      (walk_field_if_rank<kList[kAt].is_state, rank_of(kList[kAt].name)>(visitor, kList[kAt].name,
                                                                         members, rank),
       ...);
    }(std::index_sequence_for<Members...>{});
  });
}

void walk_world(Visitor& visitor, const World& world) {
  for (std::size_t rank = 0; rank <= kDumpOrder.size(); ++rank) {
    walk_fields_with_rank(visitor, world, rank);
  }
}

}  // namespace

Digest digest_of(const World& world) {
  Visitor visitor;
  walk_world(visitor, world);
  return visitor.digest();
}

Digest digest_of(const Disk& disk) {
  Visitor visitor;
  walk(visitor, disk);
  return visitor.digest();
}

void append_state_dump(std::string& out, const World& world) {
  Visitor visitor{out};
  walk_world(visitor, world);
}

bool equal(const World& a, const World& b) {
  return a.digest() == b.digest() && digest_of(a) == digest_of(b);
}

std::optional<Difference> first_difference(std::string_view a, std::string_view b) {
  while (!a.empty() || !b.empty()) {
    const Line in_a = take_line(a);
    const Line in_b = take_line(b);
    if (in_a.part == in_b.part && in_a.value == in_b.value) continue;
    const std::string_view part = in_a.part.empty() ? in_b.part : in_a.part;
    return Difference{.part = std::string{part},
                      .a = std::string{in_a.value},
                      .b = std::string{in_b.part == part ? in_b.value : std::string_view{}}};
  }
  return std::nullopt;
}

}  // namespace snowflk::sim::state
