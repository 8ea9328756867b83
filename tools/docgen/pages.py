"""The pages that need no C++ source text. Each generator yields the blocks of its page."""
import re
from collections.abc import Iterator
from pathlib import Path

from mutation.mutant import Mutant
from mutation.report import table

from .sources import Program


def help_section(text: str, title: str) -> str:
    return text.partition(f"\n{title}:\n")[2].partition("\n\n")[0]


def command_help(program: Program, *words: str) -> Iterator[str]:
    text = re.sub(r"(?m) +$", "", program.help(*words))
    yield " ".join(["## snowflk", *words])
    yield f"```text\n{text}\n```"
    for name in re.findall(r"(?m)^  (\S+)", help_section(text, "Subcommands")):
        yield from command_help(program, *words, name)


def cli(program: Program) -> Iterator[str]:
    yield "# Commands and options"
    yield "## Exit codes"
    codes = re.findall(r"(?m)^ +(\d+) +(.*)", help_section(program.help(), "Exit codes"))
    yield table(("code", "meaning"), codes)
    yield from command_help(program)


def metrics(program: Program) -> Iterator[str]:
    yield "# Metrics"
    found = re.findall(r"# HELP (\w+) (.*)", program.tables)
    yield table(("metric", "meaning"), [(f"`{name}`", meaning) for name, meaning in found])


def mutants(_: Program) -> Iterator[str]:
    yield "# Mutants"
    yield "Each row is a file of `tests/mutants`. [BUGS.md](../change/BUGS.md) explains them."
    rows = [(mutant.name, mutant.field("rule"), mutant.field("property"))
            for mutant in map(Mutant, Path("tests/mutants").glob("*.mutant"))]
    rows.sort(key=lambda row: re.sub(r"\d+", lambda number: number[0].zfill(9), row[0]))
    yield table(("mutant", "rule that it breaks", "violated property"), rows)


def properties(program: Program) -> Iterator[str]:
    yield "# Properties"
    yield ("`snowflk help checks` prints these tables. "
           "[CHECKS.md](../test/CHECKS.md) explains how a run is checked.")
    yield program.help("checks", "--markdown")


def redis(program: Program) -> Iterator[str]:
    yield "# Redis commands"
    rows = []
    for group, name, synopsis, summary in sorted(program.rows("command")):
        call = f"{name.upper()} {synopsis}".rstrip()
        rows.append([cell.replace("|", r"\|") for cell in (group, f"`{call}`", summary)])
    yield table(("group", "command", "what it does"), rows)


def scenario_keys(program: Program) -> Iterator[str]:
    yield """# Keys of a scenario

`snowflk help scenario` prints these tables. [SCENARIOS.md](../test/SCENARIOS.md) shows their use.
`snowflk help scenario KEY` prints one row or table. A fault whose `_every` is 0s is disabled.
The events are those of the [node](../../core/io/events.hpp), of
[Raft](../../core/raft/events.hpp) and of the [store](../../core/io/storage_events.hpp)."""
    yield program.help("scenario", "--markdown")


def settings(program: Program) -> Iterator[str]:
    yield "# Settings of a server"
    unwrapped = re.sub(r"\n {3,}", " ", program.help("serve"))
    # --flag VALUE meaning [default] [VARIABLE]
    found = re.findall(r"(?m)^  --\S+ \S+ +([^[\n]+)(?: \[(.*)\])? \[SNOWFLK_(\w+)\]$", unwrapped)
    rows = [(f"`{key.lower()}`", default and f"`{default}`", meaning)
            for meaning, default, key in found]
    yield table(("key", "default", "what it is"), rows)
