"""Helpers for Markdown reports."""
import subprocess
from collections.abc import Iterable, Sequence

from .programs import output


def row(cells: Iterable[object]) -> str:
    return "| " + " | ".join(map(str, cells)) + " |"


def table(header: Sequence[str], rows: Iterable[Iterable[object]]) -> str:
    return "\n".join(map(row, [header, ["---"] * len(header), *rows]))


def commit() -> str:
    code, text = subprocess.getstatusoutput("git describe --always --dirty --exclude '*'")
    return text if code == 0 else "unknown"


def generator() -> str:
    return output("grep", "-rhoP", r"kGeneratorVersion = \K\d+", "sim",
                  error="sim/ names no generator")
