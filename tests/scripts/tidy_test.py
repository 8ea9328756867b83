"""Tests that each rule of tools/tidy finds what it forbids, and nothing that only looks like it."""
import shutil
import subprocess
import unittest

from scratch_tree import ScratchTree

NONDETERMINISTIC = """std::unordered_map std::uniform_int_distribution std::shuffle random_device
    mt19937_64 rand() std::hash std::chrono ::time() clock_gettime gettimeofday std::thread
    std::jthread mutex atomic thread_local float double <unistd.h> getenv __DATE__ __TIME__
    assert()""".split()
NOT_IN_CORE = """std::function iostream fstream snprintf std::cout std::cerr new xmalloc default:
    throw""".split()


def including(*headers: str) -> str:
    return "".join(f"#include {name}\n" if name.startswith("<") else f'#include "{name}"\n'
                   for name in headers)


class TidyTest(ScratchTree):
    tool = "tools/tidy"

    def check(self, files: dict[str, str], code: int = 1) -> str:
        """Checks a tree of only these files, and returns the findings."""
        tree = self.top / "tree"
        shutil.rmtree(tree, ignore_errors=True)
        (tree / "core").mkdir(parents=True)
        for path, text in files.items():
            self.write(f"tree/{path}", text)
        return self.call(f"tree {tree}", code)

    def rejects(self, path: str, text: str, message: str) -> None:
        """Each line of `text` must cause exactly one finding."""
        findings = self.check({path: text}).splitlines()
        self.assertCountEqual([finding.split(": ")[0] for finding in findings],
                              [f"{path}:{at + 1}" for at in range(len(text.splitlines()))])
        for finding in findings:
            self.assertIn(message, finding)

    def accepts(self, path: str, text: str) -> None:
        self.check({path: text}, 0)

    def test_usage(self) -> None:
        self.assertIn("usage: tools/tidy", self.call("--help"))
        self.assertIn("usage: tools/tidy", self.call("tree", 2))
        self.assertIn("no core/", self.call(f"tree {self.top}", 2))
        self.call(f"symbols {self.top}/missing.a", 2)

    def test_layering(self) -> None:
        for path, forbidden, allowed in [
            ("core/base/a.cpp", "core/trace/a.hpp", "core/base/a.hpp"),
            ("core/raft/a.cpp", "core/bitcask/io/a.hpp core/wire/a.hpp", "core/trace/a.hpp"),
            ("core/bitcask/a.cpp", "core/wire/a.hpp", "core/bitcask/io/a.hpp"),
            ("core/wire/a.cpp", "core/raft/raft.hpp", "core/raft/messages.hpp"),
            ("core/node/a.cpp", "core/kv/a.hpp core/typed/a.hpp", "core/machine/a.hpp"),
            ("core/node/repair/a.cpp", "core/node/a.hpp", "core/node/api/a.hpp"),
            ("sim/a.cpp", "real/a.hpp tools/a.hpp", "snowflk/a.hpp core/kv/a.hpp"),
            ("sim/base/a.cpp", "sim/host/a.hpp sim/unlisted/a.hpp", "sim/base/a.hpp"),
            ("sim/host/os/a.cpp", "sim/host/base/a.hpp", "sim/base/a.hpp"),
            ("real/net/a.cpp", "sim/a.hpp real/http/a.hpp", "real/os/a.hpp real/net/a.hpp"),
            ("tools/a.cpp", "tests/a.hpp", "sim/a.hpp real/a.hpp"),
        ]:
            self.rejects(path, including(*forbidden.split()), "must not include")
            self.accepts(path, including(*allowed.split()))
        self.rejects("core/kv/a.cpp", including("machine.hpp"), "from the top of the tree")
        self.accepts("core/raft/a.cpp", "// " + including("core/kv/a.hpp"))

    def test_core_includes_only_the_standard_library(self) -> None:
        libraries = including("<fcntl.h>", "<fmt/format.h>", "<rapidcheck.h>")
        for path in "core/kv/a.cpp", "core/public/snowflk/a.cpp":
            self.rejects(path, libraries, "only the standard library")
        self.accepts("core/kv/a.cpp", including("<vector>", "<cpuid.h>"))
        self.accepts("real/a.cpp", libraries)
        self.accepts("core/public/snowflk/frameworks/a.cpp", libraries)
        self.assertIn("only the standard library",
                      self.check({"core/public/snowflk/frameworks/hooks.hpp": libraries}))

    def test_each_word_is_banned_only_in_its_folders(self) -> None:
        for words, banned, allowed in [
            (NONDETERMINISTIC, "core/kv sim", "real sim/host core/public"),
            (NOT_IN_CORE, "core/kv", "sim core/public"),
            (["virtual"], "core/raft", "sim core/machine core/kv core/typed"),
        ]:
            text = "".join(f"{word} a;\n" for word in words)
            for folder in banned.split():
                self.rejects(f"{folder}/a.cpp", text, '": ')
            self.check({f"{folder}/a.cpp": text for folder in allowed.split()}, 0)
        self.rejects("tools/a.cpp", "using namespace std;\n", "at file scope")
        self.accepts("tools/a.cpp", "void f() {\n  using namespace std::literals;\n}\n")

    def test_longer_words_comments_and_literals_are_ignored(self) -> None:
        self.accepts("core/kv/a.cpp", r"""static_assert(a); int doubled, atomically; renew (a);
            // a double, by std::chrono
            /* double
               double */ f("double \" double", R"x(double )" double)x");
            bool operator==(const A&) const = default;""" + "\n")

    def test_literals_do_not_hide_the_code_after_them(self) -> None:
        literals = ['"a"', '"//"', "1'000", "'\"'", r"'\''", r'"\\"', 'R"(")"', "/* ' */ 1"]
        self.rejects("core/kv/a.cpp", "".join(f"f({each}, double{{}});\n" for each in literals),
                     '"double"')

    def test_markers_of_unfinished_work_are_banned_everywhere(self) -> None:
        text = "".join(f"// {marker.upper()}: a\n" for marker in ("todo", "fixme", "xxx"))
        for path in "README.md", "tools/a.cpp", ".ci/a":
            self.rejects(path, text, "finish the work")
        self.accepts("tools/a.cpp", 'mkdtemp("aXXXXXX");\n')
        self.accepts("tools/node_modules/a.js", text)

    def test_layout(self) -> None:
        self.accepts("core/a.cpp", "x" * 100 + "\n" + "§" * 100 + "\n")
        self.rejects("core/a.cpp", "x" * 101 + "\n", "101 columns")
        self.accepts("README.md", "x" * 300 + "\n\ta\n")
        self.rejects("README.md", "a \na\t\na\r\n", "trailing whitespace")
        self.rejects("core/a.cpp", "\ta\n", "tab character")
        self.rejects("core/a.cpp", "a", "no newline")
        self.accepts("core/a.cpp", "")
        self.accepts("tests/fuzz/corpus/a/b.input", "*1\r\n \t")

    def test_unused_header(self) -> None:
        self.assertEqual(self.check({"sim/a.hpp": "", "sim/b.hpp": "",
                                     "core/public/snowflk/c.hpp": "",
                                     "sim/b.cpp": including("sim/b.hpp", "snowflk/c.hpp")}),
                         "sim/a.hpp: unused header: remove it\n")

    def test_a_cycle_between_files_is_reported_once_with_its_includes(self) -> None:
        self.assertEqual(self.check({"sim/a.hpp": including("sim/b.hpp"),
                                     "sim/b.hpp": including("<map>", "sim/a.hpp")}),
                         "sim/a.hpp:1: include cycle: sim/a.hpp -> sim/b.hpp -> sim/a.hpp\n"
                         "  sim/a.hpp:1: includes sim/b.hpp\n"
                         "  sim/b.hpp:2: includes sim/a.hpp\n")
        self.assertIn("sim/a.hpp -> sim/a.hpp", self.check({"sim/a.hpp": including("sim/a.hpp")}))
        self.assertIn("cycle", self.check({
            "core/public/snowflk/a.hpp": including("snowflk/b.hpp"),
            "core/public/snowflk/b.hpp": including("<snowflk/a.hpp>")}))

    def test_cycles_between_sibling_folders_at_any_depth(self) -> None:
        for a, b in ("sim/", "real/"), ("sim/run/", "sim/runs/"), ("sim/x/y/a/", "sim/x/y/b/"):
            found = self.check({f"{a}deep/a.cpp": including(f"{b}b.hpp"),
                                f"{b}c.cc": including(f"{a}other/d.hpp")})
            self.assertRegex(found, f"cycle: ({a} -> {b} -> {a}|{b} -> {a} -> {b})\n")
        found = self.check({"sim/a.cpp": including("sim/a/a.hpp", "sim/c/c.hpp"),
                            "sim/a/a.cpp": including("sim/b.hpp"),
                            "sim/c/c.cpp": including("sim/d.hpp")})
        self.assertIn("sim/* -> sim/a/ -> sim/*", found)
        self.assertIn("sim/c/ -> sim/* -> sim/c/", found)

    def test_shared_dependencies_comments_and_documents_form_no_cycle(self) -> None:
        self.check({"sim/a.cpp": including("sim/b.hpp"), "sim/b.cpp": including("sim/a.hpp"),
                    "sim/a.hpp": including("sim/x/c.hpp"), "sim/b.hpp": including("sim/x/c.hpp"),
                    "sim/x/notes.md": including("sim/a.hpp"),
                    "sim/x/c.hpp": f"/*\n{including('sim/a.hpp')}*/\n"}, 0)

    def test_typescript_imports_and_exports_count_as_includes(self) -> None:
        importer = {"tools/a.ts": "import { b } from './x/b.ts';\n"}
        for text in ("import type { A } from '../a.ts';", "import {\n  a,\n} from '../a.ts';",
                     'export * from "../a";', "import '../a.ts';"):
            found = self.check(importer | {"tools/x/b.ts": text + "\n"})
            self.assertIn("tools/a.ts -> tools/x/b.ts -> tools/a.ts", found)
            self.assertIn("tools/* -> tools/x/ -> tools/*", found)
        for text in "// import '../a.ts';", "export const a = '../a.ts';", "import 'b';":
            self.check(importer | {"tools/x/b.ts": text + "\n"}, 0)

    def check_archive(self, code: int, *members: str) -> str:
        """Checks an archive with one member for each assembly text, and returns the findings."""
        archive = self.top / "core.a"
        archive.unlink(missing_ok=True)
        for at, text in enumerate(members):
            subprocess.run(["as", "-o", self.top / f"{at}.o"], input=text, text=True, check=True)
            subprocess.check_call(["ar", "rc", archive, self.top / f"{at}.o"])
        return self.call(f"symbols {archive}", code).replace(f"{archive}: ", "")

    def test_symbols(self) -> None:
        allowed = ".globl f\nf: .quad memcpy, _Znwm, _ZSt20__throw_length_errorPKc\n"
        self.check_archive(0, allowed, ".quad f\n")
        self.assertEqual(self.check_archive(1, allowed, ".weak abort2\n.quad write, abort2\n"),
                         "imports abort2, which is not on the core's allowlist\n"
                         "imports write, which is not on the core's allowlist\n")
        self.assertIn("no symbols at all", self.check_archive(1, ""))


if __name__ == "__main__":
    unittest.main()
