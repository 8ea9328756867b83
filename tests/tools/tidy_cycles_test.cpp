// The include cycle check of tools/tidy.
#include "tests/catch.hpp"
#include "tools/tidy/tidy.hpp"

namespace snowflk::tidy {
namespace {

Source including(const std::string& path, const std::string& header) {
  return {path, "#include \"" + header + "\"\n"};
}

std::string cycles_in(const std::vector<Source>& sources) {
  std::string text;
  for (const Finding& finding : check_cycles(sources)) text += to_text(finding) + "\n";
  return text;
}

TEST_CASE("a cycle between files is reported once, with each of its includes") {
  CHECK(cycles_in({including("sim/a.cpp", "sim/a.hpp"),
                   including("sim/a.hpp", "sim/b.hpp"),
                   including("sim/b.hpp", "sim/c.hpp"),
                   {"sim/c.hpp", "#include <map>\n#include \"sim/a.hpp\"\n"}}) ==
        "sim/a.hpp:1: include cycle: sim/a.hpp -> sim/b.hpp -> sim/c.hpp -> sim/a.hpp\n"
        "  sim/a.hpp:1: includes sim/b.hpp\n"
        "  sim/b.hpp:1: includes sim/c.hpp\n"
        "  sim/c.hpp:2: includes sim/a.hpp\n");
  CHECK(cycles_in({including("sim/a.hpp", "sim/a.hpp")}).contains("sim/a.hpp -> sim/a.hpp"));
}

TEST_CASE("a cycle between sibling folders is found at any depth") {
  for (const std::string top : {"", "sim/", "sim/x/y/"}) {
    const std::string run = top + "run/";
    const std::string runs = top + "runs/";
    const std::string found = cycles_in({including(run + "deep/a.cpp", runs + "b.hpp"),
                                         including(runs + "c.cpp", run + "other/d.hpp")});
    CHECK(found.contains("cycle: " + run + " -> "));
    CHECK(found.contains(" -> " + runs + " -> "));
  }
}

TEST_CASE("the files directly in a folder form one node of the folder graph") {
  const std::string found =
      cycles_in({including("sim/a.cpp", "sim/a/a.hpp"), including("sim/a/a.cpp", "sim/b.hpp"),
                 including("sim/c.cpp", "sim/c/c.hpp"), including("sim/c/c.cpp", "sim/d.hpp")});
  CHECK(found.contains("sim/* -> sim/a/ -> sim/*"));
  CHECK(found.contains("sim/c/ -> sim/* -> sim/c/"));
}

TEST_CASE("shared dependencies, comments and documents form no include cycle") {
  CHECK(cycles_in({including("sim/a.cpp", "sim/b.hpp"),
                   including("sim/b.cpp", "sim/a.hpp"),
                   including("sim/a.hpp", "sim/x/c.hpp"),
                   including("sim/b.hpp", "sim/x/c.hpp"),
                   including("sim/x/notes.md", "sim/a.hpp"),
                   {"sim/x/c.hpp", "/*\n#include \"sim/a.hpp\"\n*/\n"}})
            .empty());
}

TEST_CASE("a cycle between public headers is found") {
  CHECK_FALSE(cycles_in({including("core/public/snowflk/a.hpp", "snowflk/b.hpp"),
                         {"core/public/snowflk/b.hpp", "#include <snowflk/a.hpp>\n"}})
                  .empty());
}

TEST_CASE("TypeScript imports and re-exports count as includes") {
  const Source importer{"src/a.ts", "import { b } from './x/b.ts';\n"};
  for (const char* text : {"import type { A } from '../a.ts';", "import {\n  a,\n} from '../a.ts';",
                           "export * from \"../a\";", "import '../a.ts';"}) {
    const std::string found = cycles_in({importer, {"src/x/b.ts", text}});
    CHECK(found.contains("src/a.ts -> src/x/b.ts -> src/a.ts"));
    CHECK(found.contains("src/* -> src/x/ -> src/*"));
  }
  for (const char* text : {"// import '../a.ts';", "export const a = '../a.ts';", "import 'b';"}) {
    CHECK(cycles_in({importer, {"src/x/b.ts", text}}).empty());
  }
}

}  // namespace
}  // namespace snowflk::tidy
