#include "tools/cli/demo/event_history.hpp"

#include "tests/catch.hpp"

namespace snowflk::host::cli {

TEST_CASE("the live page's data stay bounded, and keep the state of a silent node") {
  constexpr u64 kHour = 3'600'000'000;
  EventHistory moments{100};
  NodeState silent;
  silent.disk_summary = std::make_shared<DiskSummary>(DiskSummary{
      .terms = {}, .files = {bitcask::FileId{bitcask::FileKind::segment, 77}}, .damaged = {}});
  moments.add({.event = {.node = 2}, .states = {{2, silent}}});
  NodeState busy;
  u32 count = 0;
  const auto pack_after = [&](u32 until) {
    for (; count < until; ++count) {
      busy.row.last = count;
      moments.add({.event = {.microseconds = kHour + count, .node = 1}, .states = {{1, busy}}});
    }
    return moments.pack(100, R"("story":"")");
  };
  const std::string early = pack_after(1'000);
  const std::string late = pack_after(9'000);
  CHECK(late.size() == early.size());
  CHECK(late.contains(R"("events":100,)"));
  CHECK(late.contains(R"("begins":3600008900,)"));
  CHECK(late.contains(bitcask::file_name(silent.disk_summary->files.front())));
}

}  // namespace snowflk::host::cli
