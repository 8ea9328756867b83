"""Parses and validates the command line."""
import sys
from dataclasses import dataclass
from pathlib import Path

from . import Error, require

MUTANTS = Path("tests/mutants")
VALUE_FLAGS = ("--random", "--seed", "--since", "--mode", "--budget", "--budget-others", "--from")
ACTIONS = ("--apply", "--check", "--shrink", "--matrix", "--hunt")  # in order of precedence


@dataclass(frozen=True)
class Options:
    action: str  # one of ACTIONS; empty: run the killing tests, or the swarm on random mutants
    names: list[str]  # empty: all in the folder
    folder: Path
    since: str  # empty: do not filter by changes
    budget: int
    budget_others: int
    mode: str
    against: bool  # a hunt is compared with the swarm
    sample: int  # the number of random mutants
    seed: str

    @property
    def selects_all(self) -> bool:
        return not self.names and not self.sample and self.folder == MUTANTS


def split(arguments: list[str], usage: str) -> tuple[dict[str, str], list[str]]:
    """Returns the flags with their values, and the mutant names."""
    flags = {"--since": "HEAD"}
    names = []
    words = iter(arguments)
    for word in words:
        if word in ("-h", "--help"):
            print(usage, end="")
            sys.exit(0)
        if word in VALUE_FLAGS:
            flags[word] = next(words, "")
            require(flags[word], f"{word} needs a value")
            continue
        if word.startswith("-"):
            require(word in (*ACTIONS, "--all", "--against"),
                    f"unknown argument: {word} (see tools/mutants --help)")
            flags[word] = ""
        elif (MUTANTS / f"{word}.mutant").exists():
            names.append(word)
        else:
            raise Error(f"no mutant is named {word}: see {MUTANTS}")
        if word not in ("--hunt", "--against"):
            flags["--since"] = ""
    return flags, names


def parse(arguments: list[str], usage: str) -> Options:
    flags, names = split(arguments, usage)
    action = next((flag for flag in ACTIONS if flag in flags), "")
    sample = flags.get("--random", "")
    default = {"--shrink": "10", "--matrix": "30", "--hunt": "30"}.get(action)
    budget = flags.get("--budget", default or ("20" if sample else "0"))
    budget_others = flags.get("--budget-others", "20")
    mode = flags.get("--mode", "swarm")
    against = "--against" in flags
    folder = Path(flags.get("--from", MUTANTS))

    require((budget + budget_others).isdecimal(), "a budget is a whole number of seconds")
    has_budget = int(budget) > 0
    if sample:
        require(sample.isdecimal() and 1 <= int(sample) <= 9999,
                "--random needs a number from 1 to 9999")
        require(has_budget, "--random needs a budget above 0")
        require(not names and action in ("", "--hunt") and flags["--since"] == "HEAD",
                "--random goes only with --seed and --budget")
    else:
        require("--seed" not in flags, "--seed goes only with --random")
    require(action != "--shrink" or has_budget, "--shrink needs a budget above 0")
    require(mode in ("swarm", "lite", "beyond", "protocol"),
            "--mode needs swarm, lite, beyond or protocol")
    require(mode == "swarm" or (has_budget and action not in ("--matrix", "--shrink")),
            "--mode needs --budget, and no --matrix")
    if action == "--apply":
        require(len(names) == 1, "--apply needs one name")
        require("--check" not in flags, "--apply does not go with --check")
    if "--hunt" in flags:
        require(has_budget and action == "--hunt" and mode == "swarm",
                "--hunt needs a budget above 0, and goes with no other kind of trial")
        require(folder.is_dir(), "--from needs a folder")
    else:
        require(not against and folder == MUTANTS, "--against and --from go only with --hunt")
    return Options(action, names, folder, flags["--since"], int(budget), int(budget_others), mode,
                   against, int(sample or 0), flags.get("--seed", ""))
