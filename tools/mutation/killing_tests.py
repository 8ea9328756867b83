"""The default mode: runs each mutant's killing test and, given a budget, the swarm."""
from dataclasses import dataclass
from pathlib import Path

from . import require
from .cache import CachedRow, failing_seeds_file
from .mutant import Mutant, mutated, test_program
from .options import Options
from .programs import BUILD, UNBROKEN, Result, run
from .searches import is_kill, swarm


@dataclass(frozen=True)
class Results:
    rows: list[list[str]]  # the outcomes of the killing test and the swarm, for each mutant
    swarm_seconds: int
    summary: str
    all_killed: bool


def run_test(mutant: Mutant, simulator: Path, unit_tests: Path) -> Result:
    if mutant.test_case:
        return run(unit_tests, mutant.test_case.replace(",", r"\,"))  # Catch2 splits at commas.
    return run(simulator, "sim", "run", mutant.test_file, "--seed", mutant.field("seed"), "--json",
               "--failures", "none")


def try_mutant(mutant: Mutant, options: Options) -> tuple[list[str], list[str]]:
    """Returns the mutant's row, and the swarm's first failing seeds."""
    program = test_program(mutant.test_file)
    code = run_test(mutant, UNBROKEN, BUILD / "tests" / program).code
    require(code == 0,
            f"{mutant.name}: its killing test fails on the unbroken core too (exit {code})")
    mutant.build(program, *(["snowflk"] if options.budget else []))
    result = run_test(mutant, mutant.binary, mutated(program))
    if mutant.test_case:
        by_test = f"test: {Path(mutant.test_file).stem}" if result.code else "survived"
    else:
        by_test = result.failed_check if result.killed else "survived"
    by_swarm, seeds = swarm(mutant, options) if options.budget else ("not tried, 0", [])
    return [by_test, by_swarm], seeds


def row_of(mutant: Mutant, options: Options) -> list[str]:
    if options.action != "--matrix":
        return try_mutant(mutant, options)[0]
    cached = CachedRow(mutant, "swarm", options.budget)
    if cells := cached.load():
        return cells
    cells, seeds = try_mutant(mutant, options)
    failing_seeds_file(mutant).write_text("".join(f"{seed}\n" for seed in seeds))
    return cached.store(cells)


def try_all(mutants: list[Mutant], options: Options) -> Results:
    def show(name: str, by_test: str, by_swarm: str) -> None:
        print(f"{name:5}  {by_test:34}  {by_swarm if options.budget else ''}", flush=True)

    show("mutant", "killing test: check", "swarm: check, first seed, CPU s")
    rows = []
    for mutant in mutants:
        rows.append(row_of(mutant, options))
        show(mutant.name, *rows[-1])
    test_kills = sum(is_kill(by_test) for by_test, _ in rows)
    swarm_kills = sum(is_kill(by_swarm) for _, by_swarm in rows)
    seconds = sum(int(by_swarm.split()[-1]) for _, by_swarm in rows)
    summary = f"mutants={len(rows)} killed_by_witness={test_kills}"
    if options.budget:
        summary += f" killed_by_swarm={swarm_kills} swarm_cpu_s={seconds}"
    return Results(rows, seconds, summary, test_kills == len(rows))
