"""Selects the mutants, and runs the requested mode."""
import fcntl
import os
import signal
import sys
from pathlib import Path

from . import Error, hunt, killing_tests, matrix, sample, shrink
from .cache import ROWS
from .mutant import PLANT, Mutant, changed_since, locate, test_program
from .options import Options, parse
from .programs import BIN, BUILD, UNBROKEN, WORK, build, install, output


def build_unbroken(*test_programs: str) -> None:
    build("snowflk", *test_programs)
    install(BUILD / "bin/snowflk", UNBROKEN)


def measure(mutants: list[Mutant], options: Options) -> bool:
    if options.action == "--hunt":
        hunt.measure(sample.draw(options).mutants if options.sample else mutants, options)
        return True
    if options.sample:
        sample.measure(sample.draw(options), options)
        return True
    ROWS.mkdir(exist_ok=True)
    if options.action == "--shrink":
        build_unbroken()
        return shrink.measure(mutants, options)
    build_unbroken(*sorted({test_program(mutant.test_file) for mutant in mutants}))
    mode = matrix.measure if options.action == "--matrix" else killing_tests.try_all
    results = mode(mutants, options)
    print(results.summary)
    return results.all_killed


def execute(options: Options) -> bool:
    if not os.environ.get("PLANT"):  # The test suite passes the one from its own build.
        build("snowflk_plant")
    paths = [options.folder / f"{name}.mutant" for name in options.names]
    mutants = [Mutant(path) for path in paths or sorted(options.folder.glob("*.mutant"))]
    if options.action == "--apply":
        print(output(PLANT, "edit", ".", *paths))
        return True
    sources = locate(mutants)
    if options.action != "--hunt":
        for mutant in mutants:
            mutant.validate()
        if options.action == "--check":
            print(f"mutants={len(mutants)} all apply")
            return True
        if options.since and not options.sample:
            mutants = changed_since(options.since, sources)
    BIN.mkdir(parents=True, exist_ok=True)
    with open(WORK / ".lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        return measure(mutants, options)


def main(arguments: list[str], usage: str) -> int:
    for number in (signal.SIGINT, signal.SIGPIPE):
        signal.signal(number, signal.SIG_DFL)  # Exit without a traceback.
    os.chdir(Path(__file__).resolve().parents[2])
    try:
        return 0 if execute(parse(arguments, usage)) else 1
    except (Error, OSError) as error:
        if str(error):
            print(error, file=sys.stderr)
        return 2
