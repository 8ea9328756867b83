"""--shrink: measures `sim shrink` on the first swarm failure of each mutant."""
import json
import os
import re
import time
from contextlib import suppress
from pathlib import Path

from . import report
from .cache import CachedRow, failing_seeds_file
from .mutant import Mutant
from .options import Options
from .programs import UNBROKEN, WORK, Result, cpu_seconds, finish, run, start
from .searches import SWARM_SCENARIO, swarm

STEPS_MAX = 40
SECONDS_MAX = 60
SMALL_PERCENT_MIN = 95  # applies only if all mutants are tried
EXIT_INTERRUPTED = 8


def cpu_time_with_workers(pid: int) -> float:
    workers = []
    with suppress(OSError):
        workers = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    ticks = 0
    for process in (pid, *workers):
        with suppress(OSError):  # It may have exited.
            fields = Path(f"/proc/{process}/stat").read_text().split()
            ticks += sum(map(int, fields[13:17]))  # utime, stime, cutime, cstime
    return ticks / os.sysconf("SC_CLK_TCK")


def run_with_cpu_limit(seconds: float, *command: object) -> Result:
    """Limits CPU time, not wall time, so that the result does not depend on the machine's load."""
    process = start(*command)
    while process.poll() is None and cpu_time_with_workers(process.pid) < seconds:
        time.sleep(0.1)
    process.terminate()
    return finish(process)


def find_failure(mutant: Mutant, options: Options) -> tuple[str, list[str]]:
    """Like swarm(), but reuses the results of --matrix. Builds the mutant if it is needed."""
    if cells := CachedRow(mutant, "swarm", options.budget).load():
        seeds = failing_seeds_file(mutant).read_text().split()
        if seeds:
            mutant.build("snowflk")
        return cells[1], seeds
    mutant.build("snowflk")
    return swarm(mutant, options)


def replay(simulator: Path, scenario: Path) -> Result:
    """Runs the scenario twice, because nondeterminism shows only in a second run."""
    seed = json.loads(scenario.read_bytes()).get("seed", 1)
    return run(simulator, "sim", "run", scenario, "--seeds", f"{seed}..{seed}", "--twice", 1,
               "--quiet", "--failures", "none")


def classify(mutant: Mutant, scenario: Path, result: Result) -> str:
    if result.code not in (0, EXIT_INTERRUPTED):
        return f"ERROR: exit code {result.code}"
    if not scenario.exists():
        return "no result in time"
    if not replay(mutant.binary, scenario).killed:
        return "ERROR: it passes with the mutant"
    if replay(UNBROKEN, scenario).code != 0:
        return "ERROR: it fails without the mutant"
    if not result.number("schedule"):
        return "no schedule"
    return "small" if result.number("steps") <= STEPS_MAX else "large"


def shrink_first_failure(mutant: Mutant, options: Options) -> list[str]:
    """Returns the cells of the mutant's row, or none if the swarm finds no failure."""
    outcome, seeds = find_failure(mutant, options)
    if not seeds:
        return []
    scenario = WORK / f"shrunk/{mutant.name}.json"
    scenario.parent.mkdir(exist_ok=True)
    scenario.unlink(missing_ok=True)
    started = cpu_seconds()
    result = run_with_cpu_limit(SECONDS_MAX, mutant.binary, "sim", "shrink", SWARM_SCENARIO,
                                "--seed", seeds[0], "--out", scenario, "--json")
    spent = cpu_seconds() - started
    check = re.split("[,:]", outcome)[0]
    steps = str(result.number("steps")) if result.number("schedule") else "-"
    return [check, seeds[0], steps, str(spent), classify(mutant, scenario, result)]


def measure(mutants: list[Mutant], options: Options) -> bool:
    commit = report.commit()
    rows = []
    for mutant in mutants:
        cached = CachedRow(mutant, "shrunk", options.budget)
        cells = cached.load()
        if cells is None:
            cells = cached.store(shrink_first_failure(mutant, options))
        if cells:
            rows.append([mutant.name, *cells])
            print(report.row(rows[-1]), flush=True)
    small = sum(row[-1] == "small" for row in rows)
    errors = sum(row[-1].startswith("ERROR") for row in rows)
    summary = f"mutants={len(mutants)} failures={len(rows)} small={small} errors={errors}"
    (WORK / "SHRUNK.md").write_text(f"""\
# How small the failures of the mutants become

`tools/mutants --shrink --budget {options.budget}` wrote this page at commit {commit}.
It shrinks the first seed that fails for at most {SECONDS_MAX} CPU seconds.
The result must fail with the mutant, and pass without it. A small result is a schedule of at most
{STEPS_MAX} steps.

    {summary}

{report.table(("mutant", "check", "seed", "steps", "CPU s", "result"), rows)}
""")
    print(summary)
    return not errors and (not options.selects_all or small * 100 >= len(rows) * SMALL_PERCENT_MIN)
