// A peer status report contains only printable lines, whatever the input.
#include "real/peers/status_report.hpp"

#include "tests/catch.hpp"

namespace snowflk::real {

TEST_CASE("a report gives back what was added, and the first line of a name counts") {
  StatusReport report;
  report.add("term", 7U);
  report.add("voters", std::vector{NodeId{1}, NodeId{3}});
  report.append(StatusReport{"term:8\nat:host:1"});
  CHECK(report.number("term") == 7);
  CHECK(report.text("at") == "host:1");
  CHECK(report.field_contains("voters", NodeId{3}));
  CHECK(!report.field_contains("voters", NodeId{2}));
  CHECK(report.text("none").empty());
}

TEST_CASE("a report has no control characters, and a value begins no line") {
  StatusReport report{"state:\x1b[2J\xff\r\nterm:99999999999999999999\nvoters:,x,4294967296,2"};
  report.add("problem", "a\nrole:leader");
  CHECK(report.text("state") == "?[2J??");
  CHECK(report.number("term") == 0);
  CHECK(report.ids("voters") == std::vector{NodeId{2}});
  CHECK(report.text("role").empty());
}

}  // namespace snowflk::real
