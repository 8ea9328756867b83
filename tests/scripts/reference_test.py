"""Tests how tools/reference writes and checks pages. tests/tools/manual.sh checks their text."""
import unittest

from scratch_tree import ScratchTree

PAGE = "docs/reference/MUTANTS.md"


class ReferenceTest(ScratchTree):
    tool = "tools/reference"

    def test_usage(self) -> None:
        self.assertIn("usage: tools/reference", self.call("--help"))
        self.assertIn("no option and no page", self.call("BOGUS", 2))
        self.assertIn("needs a program", self.call("--binary", 2))

    def test_check_reports_a_stale_page_and_writes_nothing(self) -> None:
        self.write("tests/mutants/A10.mutant", "rule: a\nproperty: b\n")
        self.call("--check MUTANTS", 1)
        self.call("MUTANTS")
        self.assertEqual(self.call("--check MUTANTS"), "")
        self.write("tests/mutants/A9.mutant", "rule: c\nproperty: d\n")
        self.assertIn(f"+| A9 | c | d |\n{PAGE} is stale", self.call("--check MUTANTS", 1))
        self.assertNotIn("A9", self.read(PAGE))
        self.call("MUTANTS")
        self.assertIn("| A9 | c | d |\n| A10 | a | b |\n", self.read(PAGE))

    def test_a_failing_generator_keeps_its_page_and_does_not_stop_the_others(self) -> None:
        self.write("docs/reference/CLI.md", "old")
        self.assertIn("cannot generate", self.call("--binary /bin/false CLI MUTANTS", 1))
        self.assertEqual(self.read("docs/reference/CLI.md"), "old")
        self.assertIn("# Mutants", self.read(PAGE))

    def test_a_header_without_the_quoted_text_is_an_error(self) -> None:
        self.write("core/wire/frame.hpp", "#pragma once\n")
        self.assertIn("nothing matches", self.call("LAYOUTS", 1))

    def test_a_page_without_a_generator_is_an_error(self) -> None:
        self.write(PAGE + ".orig", "")
        self.assertEqual(self.call("MUTANTS", 1), f"nothing generates {PAGE}.orig\n")


if __name__ == "__main__":
    unittest.main()
