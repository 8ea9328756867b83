"""Runs each mode of tools/mutants, with the real $PLANT and a fake build and simulator."""
import resource
import subprocess
import unittest

from fake_program import write_launcher
from scratch_tree import ScratchTree

SOURCE = """\
void Raft::vote() {
  if (term < current) return;
  if (voted && other) return;
  persist();
}
"""
UNIT_TEST = "tests/core/raft/vote_test.cpp"


class MutantsTest(ScratchTree):
    tool = "tools/mutants"

    def setUp(self) -> None:
        super().setUp()
        write_launcher(self.top / "tools/build", "build")
        self.write("core/raft/vote.cpp", SOURCE)
        self.write("real/server.cpp", "")
        self.write("sim/world.cpp", "")
        self.write("scenarios/vote.json", "{}")
        self.write(UNIT_TEST, 'TEST_CASE("one term, "\n          "one vote") {}')
        self.write("build/release/tests/mutant.cpp", "")
        self.add("A", "violation")
        for command in ("init -q", "add .", "commit -qm all --no-gpg-sign"):
            subprocess.check_call(["git", "-c", "user.name=test", "-c", "user.email=test@localhost",
                                   *command.split()], cwd=self.top, env=self.env)

    def add(self, name: str, behavior: str, killed_by: str = "scenarios/vote.json") -> None:
        self.write(f"tests/mutants/{name}.mutant",
                   f"rule: r\nproperty: p\nkilled_by: {killed_by}\nseed: 4\n\n"
                   f"find:\n  persist();\nreplace:\n  fake_{behavior}();\n")

    def test_usage(self) -> None:
        self.assertIn("usage: tools/mutants", self.call("--help"))
        for arguments, message in {
            "--bogus": "unknown argument: --bogus",
            "Z": "no mutant is named Z",
            "--budget": "--budget needs a value",
            "--budget 1s": "whole number of seconds",
            "--random 0": "from 1 to 9999",
            "--random 1 --budget 0": "--random needs a budget",
            "--random 1 A": "--random goes only with",
            "--seed x": "--seed goes only with",
            "--shrink --budget 0": "--shrink needs a budget",
            "--mode x": "--mode needs swarm",
            "--mode lite": "--mode needs --budget",
            "--apply": "--apply needs one name",
            "--against": "only with --hunt",
            "--hunt --matrix": "no other kind of trial",
            "--hunt --from nowhere": "--from needs a folder",
            "--since nowhere": "git cannot tell",
        }.items():
            self.assertIn(message, self.call(arguments, 2))

    def test_check(self) -> None:
        self.assertEqual(self.call("--check"), "mutants=1 all apply\n")
        for killed_by, message in {
            "": "its head has no line 'killed_by: ...'",
            "missing.json": "there is no missing.json",
            f"{UNIT_TEST}: one term": "has no test case 'one term'",
        }.items():
            self.add("B", "violation", killed_by)
            self.assertIn(message, self.call("--check", 2))

    def test_apply(self) -> None:
        self.assertEqual(self.call("--apply A"), "tests/mutants/A.mutant core/raft/vote.cpp\n")
        self.assertIn("fake_violation", self.read("core/raft/vote.cpp"))
        self.assertIn("no longer applies", self.call("--check", 2))
        self.call("--apply A", 2)

    def test_killing_tests(self) -> None:
        self.add("B", "unit_failure", f"{UNIT_TEST}: one term, one vote")
        self.add("C", "assertion")
        self.add("D", "crash")
        self.add("E", "io_error")
        self.add("F", "unnoticed", f"{UNIT_TEST}: one term, one vote")
        self.assertEqual([line.rstrip() for line in self.call("--all", 1).splitlines()], [
            "mutant  killing test: check",
            "A      vote_once",
            "B      test: vote_test",
            "C      assertion: a or b",
            "D      exit code",
            "E      survived",
            "F      survived",
            "mutants=6 killed_by_witness=4",
        ])
        self.assertIn(r"unit_failure one term\, one vote", self.read("build/calls"))
        self.assertIn("violation sim run scenarios/vote.json --seed 4", self.read("build/calls"))

    def test_a_broken_setup_is_not_a_kill(self) -> None:
        self.add("B", "syntax_error")
        self.add("C", "io_error")
        self.assertIn("B does not build", self.call("B", 2))
        self.assertIn("sim swarm ended with exit code 2", self.call("C --budget 9", 2))
        for arguments in ("A", "--hunt"):
            self.assertIn("unbroken core", self.call(arguments, 2, FAKE_BASELINE="violation"))

    def test_changes_select_mutants(self) -> None:
        self.assertIn("mutants=0 ", self.call(""))
        self.add("B", "violation")
        self.assertIn("mutants=1 ", self.call(""))
        self.write("core/raft/vote.hpp", "")
        self.assertIn("mutants=2 ", self.call("--since HEAD"))

    def test_swarm(self) -> None:
        self.assertRegex(self.call("A --budget 9 --mode lite"),
                         r"vote_once, 57, \d\n.* killed_by_swarm=1 swarm_cpu_s=\d")
        self.assertIn("--mode lite --seeds 51..150", self.read("build/calls"))

    def test_matrix_resumes_until_a_mutant_changes(self) -> None:
        self.call("--matrix --budget-others 0")
        self.assertIn("| killed | 1 | 1 | 1 |\n", self.read("build/mutants/KILLS.md"))
        self.call("--matrix")
        report = self.read("build/mutants/KILLS.md")
        self.assertIn("| 12, 2, 3 | vote_once, 6, 2 | vote_once, 4, 2 | vote_once, 800,", report)
        self.assertIn("is 12 events and 2 faults", report)
        self.write("build/calls", "")
        self.call("--matrix")
        self.assertNotIn("sim", self.read("build/calls"))
        self.assertEqual(self.read("build/mutants/KILLS.md"), report)
        self.call("--shrink --budget 30")
        self.assertNotIn("sim swarm", self.read("build/calls"))
        self.add("A", "large")
        self.call("--matrix")
        self.assertIn("| 41, 2, 3 |", self.read("build/mutants/KILLS.md"))
        self.assertEqual(self.read("build/calls").count("large sim shrink"), 5)

    def test_a_survivor_in_the_reports(self) -> None:
        self.add("A", "unnoticed")
        self.call("--matrix --budget 1", 1)
        self.assertIn("| killed | 1 | 0 | 0 | 0 | 0 | 0 |", self.read("build/mutants/KILLS.md"))
        self.assertIn("mutants=1 failures=0", self.call("--shrink --budget 1"))

    def test_shrink(self) -> None:
        self.add("B", "large")
        self.assertRegex(self.call("--shrink B"), r"B \| vote_once \| 57 \| 41 \| \d \| large")
        self.assertIn("small=0", self.read("build/mutants/SHRUNK.md"))
        self.call("--shrink", 1)  # Too few results are small.
        self.assertIn("failures=2 small=1 errors=0", self.read("build/mutants/SHRUNK.md"))
        self.assertIn("ERROR: it fails without the mutant",
                      self.call("--shrink A", 1, FAKE_BASELINE="violation"))

    def test_random(self) -> None:
        self.assertIn("mutants=2 killed_by_swarm=2",
                      self.call("--random 2 --seed x", FAKE_BEHAVIOR="violation"))
        self.assertEqual(len(list(self.top.glob("build/mutants/random/*"))), 2)
        self.assertIn("killed_by_swarm=0 killed_by_unit_tests=1 survived_both=0",
                      self.call("--random 1 --budget 1", FAKE_BEHAVIOR="unit_failure"))
        self.assertIn("only 0 of", self.call("--random 1", 2, FAKE_BEHAVIOR="syntax_error"))

    def test_hunt(self) -> None:
        self.add("B", "unreached")
        self.add("C", "unnoticed", "tests/typed/a_test.cpp: a case")
        report = self.call("--hunt --against")
        self.assertEqual(self.read("build/mutants/HUNTED.md"), report)
        self.assertRegex(report, r"\| A \| vote_once, \d \| vote_once, \d \|")
        self.assertIn("| B | survived: no digest changed | survived: no digest changed |", report)
        self.assertIn("| C | survived: digests changed | survived: digests changed |", report)
        self.assertRegex(report, r"=3 worlds=\d+ killed_by_hunt=1 seeds=\d+ killed_by_swarm=1")
        self.assertIn("build mutant_stock", self.read("build/calls"))

    def test_hunt_other_mutants(self) -> None:
        self.write("held_out/Y.mutant", self.read("tests/mutants/A.mutant"))
        self.assertIn("| Y | vote_once", self.call("--hunt --from held_out"))
        self.call("--hunt --random 1", FAKE_BEHAVIOR="violation")
        self.assertIn("| R1 core/raft/vote.cpp", self.read("build/mutants/HUNTED.md"))


if __name__ == "__main__":
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))  # One fake program crashes.
    unittest.main()
