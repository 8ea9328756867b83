"""Builds and runs programs, and reads their results."""
import json
import os
import re
import shutil
import subprocess
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from . import Error

BUILD = Path("build/release")
WORK = Path("build/mutants")
BIN = WORK / "bin"
UNBROKEN = BIN / "unbroken"
LIMIT_MEMORY = ("prlimit", f"--as={4 << 30}")  # A mutant may allocate without bound.
# Safety, liveness, linearizability, nondeterminism, assertion, SIGABRT, SIGSEGV.
KILL_CODES = (3, 4, 5, 6, 7, 134, 139)

Record = dict[str, Any]


def parse_record(line: str) -> Record:
    """Returns an empty record if the line is not a JSON object, such as after a crash."""
    with suppress(ValueError):
        if isinstance(record := json.loads(line), dict):
            return record
    return {}


@dataclass(frozen=True)
class Result:
    code: int  # as in a shell: 128 + N for signal N
    records: list[Record]
    stderr: str

    @property
    def killed(self) -> bool:
        return self.code in KILL_CODES

    def number(self, key: str) -> int:
        return next((int(record[key]) for record in self.records if key in record), 0)

    @property
    def failed_check(self) -> str:
        checks = [record["property"] for record in self.records if record.get("property")]
        checks += ["assertion: " + it for it in re.findall("assertion failed: (.*)", self.stderr)]
        # Vertical bars would split a table cell.
        return re.sub(r" *\|\| *|\|", " or ", checks[0]) if checks else "exit code"


def start(*command: object) -> subprocess.Popen[bytes]:
    """The output of the most recent command stays in WORK, for debugging."""
    with open(WORK / "out", "w") as out, open(WORK / "err", "w") as err:
        return subprocess.Popen([*LIMIT_MEMORY, *map(str, command)], stdin=subprocess.DEVNULL,
                                stdout=out, stderr=err)


def finish(process: subprocess.Popen[bytes]) -> Result:
    code = process.wait()
    out, err = ((WORK / name).read_text(errors="replace") for name in ("out", "err"))
    records = [record for line in out.split("\n") if (record := parse_record(line))]
    return Result(code if code >= 0 else 128 - code, records, err)


def run(*command: object) -> Result:
    return finish(start(*command))


def output(*command: object, error: str = "") -> str:
    """Runs a tool that must succeed. Its own diagnostics go to stderr."""
    result = subprocess.run(list(map(str, command)), stdout=subprocess.PIPE, text=True)
    if result.returncode != 0:
        raise Error(error and f"tools/mutants: {error}")
    return result.stdout.rstrip("\n")


def build(*targets: str) -> None:
    output("tools/build", *targets)


def install(program: Path, destination: Path) -> None:
    destination.unlink(missing_ok=True)  # It may still be running.
    shutil.copy(program, destination)


def empty_folder(name: str) -> Path:
    folder = WORK / name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    return folder


def cpu_seconds() -> int:
    """The CPU time of all child processes that have exited."""
    times = os.times()
    return int(times.children_user + times.children_system)
