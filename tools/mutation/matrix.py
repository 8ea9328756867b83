"""--matrix: runs the other searches on each mutant, and writes KILLS.md."""
import sys
from statistics import median_low
from typing import NamedTuple

from . import report
from .cache import CachedRow, failing_seeds_file
from .killing_tests import Results, try_all
from .mutant import Mutant
from .options import Options
from .programs import WORK, run
from .searches import SWARM_SCENARIO, exhaustive, explore, is_kill
from .shrink import STEPS_MAX

FAULTS_MAX = 10
NOT_TRIED = ["", "not tried", "not tried", "not tried"]
COLUMNS = ("mutant", "killing test", "swarm: check, seed, CPU s", "shrunk: events, faults, nodes",
           "priorities: check, seed, CPU s", "forks: check, seed, CPU s",
           "exhaustive: check, states, CPU s, events")


class Size(NamedTuple):
    steps: int
    faults: int
    nodes: int


def smaller(best: Size | None, mutant: Mutant, *failure: object) -> Size | None:
    """Shrinks another failure, unless the best one so far is small enough."""
    if best and best.steps <= STEPS_MAX and best.faults <= FAULTS_MAX:
        return best
    result = run(mutant.binary, "sim", "shrink", *failure, "--runs", 8000, "--jobs", "all",
                 "--out", WORK / "shrunk.json", "--json")
    size = Size(*map(result.number, Size._fields))
    return size if size.nodes and (not best or size.steps < best.steps) else best


def other_searches(mutant: Mutant, budget: int) -> list[str]:
    """Returns the last four cells of a row. Swarm failures are shrunk last: they take minutes."""
    best = None
    outcomes = {}
    for strategy, counter in (("--forks", "families"), ("--priorities", "runs")):
        outcomes[strategy], scenario = explore(mutant, strategy, counter, budget)
        if scenario:
            best = smaller(best, mutant, scenario)
    for seed in failing_seeds_file(mutant).read_text().split():
        best = smaller(best, mutant, SWARM_SCENARIO, "--seed", seed)
    size = " ".join(map(str, best or ()))
    return [size, outcomes["--priorities"], outcomes["--forks"], exhaustive(mutant)]


def totals(rows: list[list[str]], columns: list[int], swarm_seconds: int) -> str:
    header = ["mutants", *(COLUMNS[column].partition(":")[0] for column in columns)]
    kills = [sum(is_kill(row[column]) for row in rows) for column in columns]
    return f"""\
| {report.row(header)}
{report.row(["---"] * (len(header) + 1))}
{report.row(["killed", len(rows), *kills])}

Until it had killed them, or had spent its budget, the swarm took {swarm_seconds} CPU seconds."""


def swarm_tables(rows: list[list[str]], options: Options, swarm_seconds: int) -> str:
    return f"""\
The killing test is a scenario or test made for the mutant. The swarm is `sim swarm` with
seeds 1, 2, 3 ... for at most {options.budget} CPU seconds: \
the check that reported a violation, the first
seed, and the CPU seconds until then; or how many seeds the mutant survived.
`--budget-others 20` also tries `sim explore`, and shrinks a failure of each mutant.

{totals(rows, [1, 2], swarm_seconds)}

{report.table(COLUMNS[:3], (row[:3] for row in rows))}
"""


def full_tables(rows: list[list[str]], options: Options, swarm_seconds: int) -> str:
    sizes = [Size(*map(int, row[3].split())) for row in rows if row[3]]
    steps = median_low(size.steps for size in sizes) if sizes else ""
    faults = median_low(size.faults for size in sizes) if sizes else ""
    shown = [[*row[:3], row[3].replace(" ", ", ") or "-", *row[4:]] for row in rows]
    return f"""\
The killing test is a scenario or test made for the mutant. The other columns name the check
that reported a violation, the first seed or the number of states, and the CPU seconds until then;
or how much the mutant survived:

- **swarm**: `sim swarm`, seeds 1, 2, 3 ... for at most {options.budget} CPU seconds.
- **priorities, forks**: `sim explore --priorities` and `--forks` with 32 forks a
  seed, short random worlds, seeds 1, 2, 3 ... for at most {options.budget_others} CPU seconds.
- **exhaustive**: `sim explore --exhaustive --nodes 3` with `--terms 3 --entries 1
  --crashes 1 --drops 1`, then with `--terms 4 --entries 0`, up to a million states
  each. It covers Raft, not the disks. Events are those of the shortest run to a violation.
- **shrunk**: `sim shrink --runs 8000` of the failure that forks found, else
  priorities, else one of the first three failed seeds of the swarm. Events are the
  steps of the resulting schedule; "-": no failure could be written as a schedule.

{totals(rows, [1, 2, 4, 5, 6], swarm_seconds)}
The median of the shrunk failures is {steps} events and {faults} faults.

{report.table(COLUMNS, shown)}
"""


def heading(mutants: list[Mutant], options: Options) -> str:
    return f"""\
# What catches each mutant

This page measures {len(mutants)} mutants at commit {report.commit()}.

    tools/mutants --matrix --budget {options.budget} --budget-others {options.budget_others}

The checks were written with these mutants in view, so this page flatters the swarm.
docs/test/SEARCH.md has its figures on bugs that nobody chose.

"""


def measure(mutants: list[Mutant], options: Options) -> Results:
    head = heading(mutants, options)  # Record the commit now: the searches take hours.
    results = try_all(mutants, options)
    print(results.summary, file=sys.stderr)
    others = {mutant: CachedRow(mutant, "others", options.budget_others) for mutant in mutants}

    def write_report() -> None:
        rows = [[mutant.name, *cells, *(others[mutant].load() or NOT_TRIED)]
                for mutant, cells in zip(mutants, results.rows)]
        tables = full_tables if options.budget_others else swarm_tables
        (WORK / "KILLS.md").write_text(head + tables(rows, options, results.swarm_seconds))

    write_report()
    for mutant, cached in others.items():
        if options.budget_others and not cached.load():
            cached.store(other_searches(mutant, options.budget_others))
    write_report()
    return results
