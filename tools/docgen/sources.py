"""Where the pages get their facts: the program's help, its compiled tables, and source text."""
import os
import re
import subprocess
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path


@dataclass
class Program:
    binary: Path

    def help(self, *topic: str) -> str:
        return subprocess.check_output([self.binary, "help", *topic], text=True).rstrip("\n")

    @cached_property
    def tables(self) -> str:
        """The output of tables.cpp."""
        printer = os.environ.get("TABLES")  # The test suite passes the one from its own build.
        if not printer:
            subprocess.check_call(["tools/build", "snowflk_tables"])
            printer = "build/release/tools/docgen/snowflk_tables"
        return subprocess.check_output(printer, text=True)

    def rows(self, table: str) -> list[list[str]]:
        lines = (line.split("\t") for line in self.tables.splitlines())
        return [cells for name, *cells in lines if name == table]


def find(pattern: str, text: str) -> re.Match[str]:
    if match := re.search(pattern, text, re.MULTILINE):
        return match
    raise LookupError(f"nothing matches {pattern}")
