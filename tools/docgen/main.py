"""Parses the command line, and writes or checks the pages."""
import difflib
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

from . import layouts, messages, pages
from .sources import Program

FOLDER = Path("docs/reference")
NOTICE = "<!-- Do not edit: tools/reference writes this page. -->"
GENERATORS: dict[str, Callable[[Program], Iterator[str]]] = {
    "CLI": pages.cli,
    "LAYOUTS": layouts.layouts,
    "MESSAGES": messages.messages,
    "METRICS": pages.metrics,
    "MUTANTS": pages.mutants,
    "PROPERTIES": pages.properties,
    "REDIS": pages.redis,
    "SCENARIO_KEYS": pages.scenario_keys,
    "SETTINGS": pages.settings,
}
MEASUREMENTS = ("COSTS",)  # from tests/clients/costliest.py


def update(names: list[str], program: Program, check: bool) -> list[str]:
    """Returns the error messages."""
    errors = []
    for name in names:
        file = FOLDER / f"{name}.md"
        try:
            text = "\n\n".join([NOTICE, *GENERATORS[name](program)]) + "\n"
        except (OSError, LookupError, subprocess.CalledProcessError) as error:
            errors.append(f"cannot generate {file}: {error}")
            continue
        old = file.read_text() if file.exists() else ""
        if not check:
            FOLDER.mkdir(parents=True, exist_ok=True)
            file.write_text(text)
        elif old != text:
            sys.stdout.writelines(difflib.unified_diff(
                old.splitlines(keepends=True), text.splitlines(keepends=True), str(file), "-", n=0))
            errors.append(f"{file} is stale: run tools/reference {name}")
    return errors + [f"nothing generates {file}" for file in sorted(FOLDER.glob("[!.]*"))
                     if file.name.removesuffix(".md") not in (*GENERATORS, *MEASUREMENTS)]


def usage_error(message: str) -> int:
    print(f"tools/reference: {message}", file=sys.stderr)
    return 2


def main(arguments: list[str], usage: str) -> int:
    binary = Path("tools/snowflk")
    names = []
    words = iter(arguments)
    for word in words:
        if word in ("-h", "--help"):
            print(usage, end="")
            return 0
        if word == "--binary":
            binary = Path(next(words, "")).resolve()
            if not binary.is_file() or not os.access(binary, os.X_OK):
                return usage_error("--binary needs a program")
        elif word in GENERATORS:
            names.append(word)
        elif word != "--check":
            return usage_error(f"{word} is no option and no page; see --help")
    os.chdir(Path(__file__).resolve().parents[2])
    errors = update(names or list(GENERATORS), Program(binary), "--check" in arguments)
    for error in errors:
        print(error, file=sys.stderr)
    return 1 if errors else 0
