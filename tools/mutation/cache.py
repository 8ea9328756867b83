"""Stores each mutant's results, so that an interrupted --matrix or --shrink can resume."""
import subprocess
from pathlib import Path

from .mutant import Mutant
from .programs import UNBROKEN, WORK

ROWS = WORK / "rows"


class CachedRow:
    """A file of two lines: a checksum of all inputs, and the cells of a table row."""

    def __init__(self, mutant: Mutant, kind: str, budget: int) -> None:
        self.path = ROWS / f"{mutant.name}.{kind}"
        files = (UNBROKEN, mutant.path, Path(mutant.test_file))
        checksum = subprocess.check_output("cksum", input=b"".join(map(Path.read_bytes, files)))
        self.key = f"{checksum.decode().strip()} {budget}"

    def load(self) -> list[str] | None:
        if not self.path.exists():
            return None
        key, _, row = self.path.read_text().rstrip("\n").partition("\n")
        if key != self.key:
            return None
        return row.split("|") if row else []

    def store(self, cells: list[str]) -> list[str]:
        temporary = ROWS / ".new"
        temporary.write_text(f"{self.key}\n{'|'.join(cells)}\n")
        temporary.replace(self.path)
        return cells


def failing_seeds_file(mutant: Mutant) -> Path:
    """The seeds that belong to the mutant's row of kind "swarm", one per line."""
    return ROWS / f"{mutant.name}.swarm.failing"
