"""Runs the simulator's searches on a built mutant.

An outcome is the text of a table cell: the failed check or "survived", followed by figures.
"""
import re
from pathlib import Path

from . import require
from .mutant import Mutant
from .options import Options
from .programs import WORK, cpu_seconds, empty_folder, run

SWARM_SCENARIO = "scenarios/swarm/everything.json"
BATCH_MAX = 800
EXHAUSTIVE_BOUNDS = ("--terms 3 --entries 1 --crashes 1 --drops 1", "--terms 4 --entries 0")


def is_kill(outcome: str) -> bool:
    return not re.match(r"survived|not tried|exit code \d", outcome)


def swarm(mutant: Mutant, options: Options) -> tuple[str, list[str]]:
    """Returns "CHECK, SEED, CPU s" or "survived, SEEDS, CPU s", and up to three failing seeds."""
    started = cpu_seconds()
    done, batch, spent = 0, 50, 0
    while spent < options.budget:
        result = run(mutant.binary, "sim", "swarm", "--mode", options.mode, "--seeds",
                     f"{done + 1}..{done + batch}", "--jobs", "all", "--json", "--failures", "none")
        done += batch
        spent = cpu_seconds() - started
        if result.killed:
            seeds = [str(record["seed"]) for record in result.records
                     if "seed" in record and record.get("verdict") != "pass"]
            require(seeds, f"{mutant.name}: sim swarm says exit {result.code}, but names no seed")
            return f"{result.failed_check}, {seeds[0]}, {spent}", seeds[:3]
        require(result.code == 0, f"{mutant.name}: sim swarm ended with exit code {result.code}")
        if batch < BATCH_MAX:
            batch *= 2
        if spent:  # Run only as many seeds as the remaining budget allows.
            batch = min(batch, done * (options.budget - spent) // spent + 1)
    return f"survived, {done}, {spent}", []


def explore(mutant: Mutant, strategy: str, counter: str, budget: int) -> tuple[str, Path | None]:
    """Returns "CHECK, COUNTER, CPU s", and the failing scenario if there is one."""
    found = empty_folder("found")
    result = run(mutant.binary, "sim", "explore", strategy, "--budget", f"{budget}s",
                 "--jobs", "all", "--json", "--save", "none", "--found", found)
    if result.killed:
        verdict = result.failed_check.partition(": ")[0]
    else:
        verdict = f"exit code {result.code}" if result.code else "survived"
    seconds = result.number("cpu_ns") // 10**9
    return f"{verdict}, {result.number(counter)}, {seconds}", next(found.rglob("*.json"), None)


def exhaustive(mutant: Mutant) -> str:
    """Returns "CHECK, STATES, CPU s, EVENTS" or "survived, STATES, CPU s"."""
    started = cpu_seconds()
    states = 0
    for bounds in EXHAUSTIVE_BOUNDS:
        result = run(mutant.binary, "sim", "explore", "--exhaustive", "--nodes", 3, *bounds.split(),
                     "--budget-states", 1_000_000, "--json", "--save", "none",
                     "--scenario", WORK / "explored.json", "--jobs", "all")
        states += result.number("states")
        spent = cpu_seconds() - started
        if result.killed:
            return f"{result.failed_check}, {states}, {spent}, {result.number('depth')}"
    return f"survived, {states}, {spent}"
