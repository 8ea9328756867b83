"""Helpers for Markdown reports."""
import subprocess
from collections.abc import Iterable, Sequence


def row(cells: Iterable[object]) -> str:
    return "| " + " | ".join(map(str, cells)) + " |"


def table(header: Sequence[str], rows: Iterable[Iterable[object]]) -> str:
    return "\n".join(map(row, [header, ["---"] * len(header), *rows]))


def commit() -> str:
    code, text = subprocess.getstatusoutput("git describe --always --dirty --exclude '*'")
    return text if code == 0 else "unknown"
