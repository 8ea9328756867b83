// Folding the repetitive stretches of a story.
#include "sim/report/story/line_folder.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::story {
namespace {

/// Each character is a line. "!" may not be folded.
std::string folded_lines(std::string_view lines) {
  std::string out;
  LineFolder folder{out};
  for (const char line : lines) folder.add({line}, line == '!' ? "" : std::string{line});
  folder.flush();
  return out;
}

TEST_CASE("a repetitive stretch is counted, and its last lines stay") {
  CHECK(folded_lines("aaaaaaaab") ==
        "aaa        ...  (4 similar lines, which --verbose prints; 4 of them: a)\nab");
  CHECK(folded_lines("abababababababababa!") ==
        "ababab        ...  (9 similar lines, which --verbose prints; 5 of them: a)\nbaba!");
}

TEST_CASE("short stretches, new lines and faults are not folded") {
  for (const char* lines : {"aaaaa", "abababababababab", "abcdefghijklmnop", "!!!!!!!!!!!!!!!!"}) {
    CHECK(folded_lines(lines) == lines);
  }
}

TEST_CASE("lines are similar if they differ only in numbers other than node ids") {
  CHECK(without_numbers("n1 votes for n2 in term 17") == "n1 votes for n2 in term #");
}

}  // namespace
}  // namespace snowflk::sim::story
