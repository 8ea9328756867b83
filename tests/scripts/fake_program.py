"""Stands in for tools/build, and for the programs that it builds.

usage: fake_program.py build TARGET...
       fake_program.py BEHAVIOR ARGUMENT...

A mutant selects its behavior by calling fake_BEHAVIOR(). Random mutants use $FAKE_BEHAVIOR.
"""
import json
import os
import re
import signal
import sys
import time
from pathlib import Path

BUILD = Path("build/release")
FIRST_FAILING_SEED = 57  # in the second batch
PASSES_SIMULATION = ("unbroken", "unreached", "unnoticed", "unit_failure")


def write_launcher(path: Path, behavior: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f'#!/bin/sh\nexec "{sys.executable}" -S "{__file__}" {behavior} "$@"\n')
    path.chmod(0o755)


def build(targets: list[str]) -> int:
    for target in targets:
        behavior = os.environ.get("FAKE_BASELINE", "unbroken")
        if target.startswith("mutant_") and (text := (BUILD / "tests/mutant.cpp").read_text()):
            match = re.search(r"fake_(\w+)", text)
            behavior = match[1] if match else os.environ["FAKE_BEHAVIOR"]
        if behavior == "syntax_error":
            return 2
        write_launcher(BUILD / ("bin" if target == "snowflk" else "tests") / target, behavior)
    return 0


def emit(**record: object) -> None:
    print(json.dumps(record, separators=(",", ":")), flush=True)


def simulate(behavior: str, command: str, flags: dict[str, str]) -> int:
    check = "" if behavior in PASSES_SIMULATION else "vote_once"
    digest = "0a" if behavior in ("unbroken", "unreached") else "0b"
    if behavior == "assertion":
        print("a.cpp:1: assertion failed: a || b", file=sys.stderr)
        return 7
    if behavior == "crash":
        signal.raise_signal(signal.SIGSEGV)
    if behavior == "io_error":
        return 2
    if command == "swarm":
        while not check and "--mode" in flags and time.process_time() < 0.3:
            pass  # Use up the budget.
        first, last = map(int, flags["--seeds"].split(".."))
        for seed in range(first, min(last, first + 99) + 1):
            failed = check if seed >= FIRST_FAILING_SEED else ""
            emit(seed=seed, verdict="safety" if failed else "pass", property=failed, digest=digest)
        return 3 if failed else 0
    if command == "shrink":
        Path(flags["--out"]).write_text('{\n  "seed": 5\n}\n')
        emit(nodes=3, steps=41 if behavior == "large" else 12, faults=2, schedule=True)
        return 0
    if command == "hunt":
        emit(runs=100, digest=digest, failures=[{"property": check}] if check else [])
    else:
        emit(families=4, runs=6, states=800, depth=9, cpu_ns=2 * 10**9, property=check)
    if check and "--found" in flags:
        Path(flags["--found"], "found.json").write_text("{}")
    return 3 if check else 0


def main(behavior: str, *words: str) -> int:
    with open("build/calls", "a") as calls:
        calls.write(" ".join([behavior, *words]) + "\n")
    if behavior == "build":
        return build(list(words))
    if words[0] == "sim":
        return simulate(behavior, words[1], dict(zip(words, words[1:])))
    return 1 if behavior == "unit_failure" else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
