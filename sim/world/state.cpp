#include "sim/world/state.hpp"

#include "sim/state/walk.hpp"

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
  const std::size_t middle = line.find(" = ");
  if (middle == std::string_view::npos) return Line{.part = line, .value = {}};
  return Line{.part = line.substr(0, middle), .value = line.substr(middle + 3)};
}

}  // namespace

Digest digest_of(const World& world) {
  Visitor visitor;
  walk(visitor, world);
  return visitor.digest();
}

Digest digest_of(const Disk& disk) {
  Visitor visitor;
  walk(visitor, disk);
  return visitor.digest();
}

void append_list(std::string& out, const World& world) {
  Visitor visitor{out};
  walk(visitor, world);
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
