// The selection of input files for a merge.
#include "core/bitcask/compaction/merge_choice.hpp"

#include <string>
#include <vector>

#include "tests/catch.hpp"

namespace snowflk::test {
namespace {

/// Takes the live percentages of 1 MB files. Returns a string with an x for each selected file.
std::string chosen_of(const std::vector<u64>& percents, bitcask::MergePolicy rules = {}) {
  std::vector<bitcask::FileUsage> files(percents.size());
  for (std::size_t at = 0; at < files.size(); ++at) {
    files[at] = {.number = at, .bytes = 1'000'000, .live = percents[at] * 10'000, .records = 1};
  }
  rules.next_number += files.size();
  bitcask::choose_files(files, rules);
  bitcask::postpone_copies(files, rules);
  std::string marks;
  for (const bitcask::FileUsage& file : files) marks += file.is_merge_input ? 'x' : '.';
  return marks;
}

TEST_CASE("the emptiest files are merged until disk usage is twice the live data") {
  CHECK(chosen_of({40, 30, 45, 60}) == ".x..");
  CHECK(chosen_of({40, 30, 100, 100}) == "....");
  CHECK(chosen_of({0, 10, 100, 100}) == "xx..");
}

TEST_CASE("a busy node copies only when its slack is used up") {
  CHECK(chosen_of({0, 30, 30}, {.tolerated_excess_bytes = 1'000'000}) == "x..");
  CHECK(chosen_of({0, 20, 20}, {.tolerated_excess_bytes = 1'000'000}) == "xxx");
  CHECK(chosen_of({0, 30, 30}, {.merge_aggressively = true, .tolerated_excess_bytes = 1'000'000}) ==
        "xxx");
}

TEST_CASE("an idle node counts hint files too, and merges at 25% dead bytes") {
  const auto is_merge_input = [](u64 hint_row_bytes, u64 tolerated_excess_bytes) {
    std::vector<bitcask::FileUsage> files{{.number = 1,
                                           .bytes = 1'000'000,
                                           .live = 700'000,
                                           .records = 1,
                                           .hint_row_bytes = hint_row_bytes},
                                          {.number = 2,
                                           .bytes = 1'000'000,
                                           .live = 800'000,
                                           .records = 1,
                                           .hint_row_bytes = hint_row_bytes}};
    bitcask::choose_files(files,
                          {.next_number = 3, .tolerated_excess_bytes = tolerated_excess_bytes});
    return std::string{files[0].is_merge_input ? 'x' : '.', files[1].is_merge_input ? 'x' : '.'};
  };
  CHECK(is_merge_input(1'000'000, 0) == "x.");
  CHECK(is_merge_input(1'000'000, 1) == "..");
  CHECK(is_merge_input(10'000, 0) == "..");
}

TEST_CASE("a small file does not stand in the way of a large one") {
  // The small file is emptier, but its copy would be as large. The other has many tiny records.
  std::vector<bitcask::FileUsage> files{
      {.number = 1, .bytes = 8192, .live = 100, .records = 1},
      {.number = 2, .bytes = 64 << 20, .live = 20 << 20, .records = 600'000}};
  CHECK(bitcask::choose_files(files, {.next_number = 3}) == 600'000);
  CHECK_FALSE(files[0].is_merge_input);
  CHECK(files[1].is_merge_input);
}

TEST_CASE("an old file is merged once it is half dead") {
  CHECK(chosen_of({40, 60, 100}, {.next_number = 100}) == "x..");
}

TEST_CASE("many small files are joined") {
  const bitcask::MergePolicy rules{.small_file_threshold_bytes = 2'000'000};
  CHECK(chosen_of(std::vector<u64>(15, 100), rules) == std::string(15, '.'));
  CHECK(chosen_of(std::vector<u64>(16, 100), rules) == std::string(16, 'x'));
}

TEST_CASE("a thorough merge picks files that reclaim an eighth and fit in the free space") {
  CHECK(chosen_of({80, 90, 70}, {.merge_aggressively = true}) == "x.x");
  CHECK(chosen_of({80, 90, 70}, {.merge_aggressively = true, .copy_bytes_max = 750'000}) == "..x");
}

}  // namespace
}  // namespace snowflk::test
