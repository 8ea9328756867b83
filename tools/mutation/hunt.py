"""--hunt: measures which mutants `sim hunt` finds, optionally against the swarm.

The unmutated program first measures how many worlds fit in the budget. Each mutant then runs the
same number, so equal digests show that no world reached the mutated code.
"""
import os
import subprocess
from concurrent.futures import Future, ThreadPoolExecutor, wait
from dataclasses import dataclass, field

from . import report, require
from .mutant import Mutant, build_unmutated, locate, mutated
from .options import Options
from .programs import BIN, LIMIT_MEMORY, WORK, empty_folder, install, parse_record
from .searches import is_kill

TIMEOUT_FACTOR = 12  # wall time allowed per second of budget


@dataclass
class Search:
    failed_check: str = ""
    worlds: int = 0
    seconds: float = 0
    digests: list[str] = field(default_factory=list)


class Hunter:
    def __init__(self, options: Options) -> None:
        self.options = options
        self.kinds = ("hunt", "swarm") if options.against else ("hunt",)
        self.folder = empty_folder("hunted")
        self.pool = ThreadPoolExecutor(len(os.sched_getaffinity(0)))
        self.worlds: dict[str, dict[str, int]] = {}  # by program and kind
        self.searches: dict[tuple[str, str], Future[Search]] = {}  # by binary and kind

    def search(self, name: str, kind: str, worlds: int | None) -> Search:
        """Runs until the first failure. Without a number of worlds, the budget is the limit."""
        budget = self.options.budget
        command = [*LIMIT_MEMORY, "timeout", TIMEOUT_FACTOR * budget, BIN / name, "sim", kind]
        if kind == "swarm":
            command += ["--seeds", f"1..{worlds or 9999999}"]
        elif worlds:
            command += ["--runs", worlds]
        if not worlds:
            command += ["--budget", f"{budget}s"]
        process = subprocess.Popen([*map(str, command), "--json", "--failures", "none"],
                                   stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                                   errors="replace")
        assert process.stdout
        search = Search()
        with process.stdout, open(self.folder / f"{name}.{kind}", "w") as log:
            for line in process.stdout:
                log.write(line)
                # A hunt prints one summary, and the swarm prints one record per seed.
                record = parse_record(line)
                search.worlds += record.get("runs", 1)
                search.digests.append(record.get("digest", ""))
                failure = (record.get("failures") or [record])[0]
                search.failed_check = failure.get("property", "")
                if search.failed_check:
                    break  # Closing the pipe stops the search.
        _, process.returncode, usage = os.wait4(process.pid, 0)
        search.seconds = usage.ru_utime + usage.ru_stime
        times = f"{usage.ru_utime:.3f} {usage.ru_stime:.3f}\n"
        (self.folder / f"{name}.{kind}.time").write_text(times)
        return search

    def start(self, name: str, worlds: dict[str, int]) -> None:
        for kind in self.kinds:
            self.searches[name, kind] = self.pool.submit(self.search, name, kind, worlds.get(kind))

    def calibrate(self, program: str) -> None:
        wait(self.searches.values())
        build_unmutated(program)
        install(mutated(program), BIN / program)
        self.start(program, {})
        self.worlds[program] = {}
        for kind in self.kinds:
            search = self.searches[program, kind].result()
            require(not search.failed_check,
                    f"the unbroken core fails: see {self.folder}/{program}.{kind}")
            require(search.worlds, f"sim {kind} completed no world within the budget")
            # On a busy machine, the search gets less CPU time than its budget.
            self.worlds[program][kind] = int(search.worlds * self.options.budget / search.seconds)
        self.start(program, self.worlds[program])

    def outcome(self, mutant: Mutant, program: str, kind: str) -> str:
        search = self.searches[mutant.name, kind].result()
        if search.failed_check:
            seconds = round(search.seconds)
            in_time = seconds <= self.options.budget
            return f"{search.failed_check}, {seconds}" if in_time else "survived: too late"
        if search.digests == self.searches[program, kind].result().digests:
            return "survived: no digest changed"
        return "survived: digests changed"

    def try_all(self, mutants: list[Mutant]) -> list[list[str]]:
        sample = self.options.sample
        self.calibrate("snowflk")
        tried: dict[Mutant, str] = {}
        for mutant, sources in locate(mutants).items():
            if sample and len(tried) == sample:
                break
            in_core = [source for source in sources if source.startswith("core/")]
            if not in_core:
                continue
            # Only a program with a user-defined type runs the code for such types.
            typed = any("/type" in path for path in (*in_core, mutant.test_file))
            program = "stock" if typed else "snowflk"
            if program not in self.worlds:
                self.calibrate(program)
            if mutant.try_build(program, quiet=True):
                tried[mutant] = program
                self.start(mutant.name, self.worlds[program])
            else:
                require(sample, f"{mutant.name} does not build")
        rows = []
        for mutant, program in tried.items():
            label = f"{mutant.name} {mutant.field('place')}" if sample else mutant.name
            rows.append([label, *(self.outcome(mutant, program, kind) for kind in self.kinds)])
            mutant.binary.unlink()
        return rows


def measure(mutants: list[Mutant], options: Options) -> None:
    hunter = Hunter(options)
    try:
        rows = hunter.try_all(mutants)
    finally:
        hunter.pool.shutdown(cancel_futures=True)
    header = ["mutant", "hunt: check, CPU s"]
    if options.against:
        header.append("swarm: check, CPU s")
    summary = f"mutants={len(rows)}"
    for column, (kind, unit) in enumerate(zip(hunter.kinds, ("worlds", "seeds")), start=1):
        kills = sum(is_kill(row[column]) for row in rows)
        summary += f" {unit}={hunter.worlds['snowflk'][kind]} killed_by_{kind}={kills}"
    commit = subprocess.getoutput("git rev-parse --short=8 HEAD 2>/dev/null")
    text = f"""\
# Which mutants a hunt finds

`tools/mutants --hunt --budget {options.budget}` wrote this page at commit {commit}.
It covers {len(rows)} mutants of `core/`.

Each row gives the property that detected the mutant, and the CPU seconds that took. For survivors,
"no digest changed" means that the mutant affected no simulation, and "digests changed" that it
affected some but no checker failed. Mutants in the code for user-defined types are tested with
examples/stock.cpp.

{report.table(header, rows)}

{summary}
"""
    (WORK / "HUNTED.md").write_text(text)
    print(text, end="")
