"""Reads, validates, selects and builds mutants (tests/mutants/README.md)."""
import os
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

from . import require
from .programs import BIN, BUILD, WORK, build, install, output

PLANT = os.environ.get("PLANT") or BUILD / "tools/plant/snowflk_plant"
MUTATED_SOURCE = BUILD / "tests/mutant.cpp"  # See tests/mutants/programs.cmake.


def test_program(path: str) -> str:
    """The build target that runs a test file or a scenario."""
    match = re.match(r"tests/((?:core/)?[^/]+)", path)
    return "test_" + match[1].replace("/", "_") if match else "snowflk"


def mutated(program: str) -> Path:
    """The program, linked with the most recently built mutant."""
    return BUILD / f"tests/mutant_{program}"


def build_unmutated(program: str) -> None:
    MUTATED_SOURCE.write_text("")
    build(mutated(program).name)


@dataclass(frozen=True)
class Mutant:
    path: Path

    @property
    def name(self) -> str:
        return self.path.stem

    @property
    def binary(self) -> Path:
        return BIN / self.name

    @property
    def test_file(self) -> str:
        return self.field("killed_by").partition(": ")[0]

    @property
    def test_case(self) -> str:
        """Empty if the killing test is a scenario."""
        return self.field("killed_by").partition(": ")[2]

    def field(self, key: str) -> str:
        match = re.search(f"^{key}: (.*)", self.path.read_text(), re.MULTILINE)
        return match[1] if match else ""

    def validate(self) -> None:
        for key in ("rule", "property", "killed_by", "seed"):
            require(self.field(key), f"{self.name}: its head has no line '{key}: ...'")
        file = Path(self.test_file)
        require(file.exists(), f"{self.name}: there is no {file}")
        if self.test_case:
            text = re.sub(r'"\s+"', "", file.read_text())  # Join adjacent string literals.
            require(f'"{self.test_case}"' in text,
                    f"{self.name}: {file} has no test case '{self.test_case}'")

    def try_build(self, *programs: str, quiet: bool = False) -> bool:
        """Links the mutant into the programs, and copies a simulator among them to `binary`."""
        output(PLANT, "copy", ".", self.path, MUTATED_SOURCE)
        command = ["tools/build", *(mutated(program).name for program in programs)]
        with open(WORK / "err", "w") as log:
            if subprocess.call(command, stderr=log if quiet else None) != 0:
                return False
        for program in programs:
            if not program.startswith("test_"):
                install(mutated(program), self.binary)
        return True

    def build(self, *programs: str) -> None:
        require(self.try_build(*programs), f"{self.name} does not build")


def locate(mutants: list[Mutant]) -> dict[Mutant, list[str]]:
    """Returns the source files that each mutant changes."""
    sources: dict[Mutant, list[str]] = {}
    paths = [mutant.path for mutant in mutants]
    for line in output(PLANT, "where", ".", *paths, error="a mutant no longer applies").split("\n"):
        path, source = line.rsplit(" ", 1)
        sources.setdefault(Mutant(Path(path)), []).append(source)
    return sources


def changed_since(commit: str, sources: dict[Mutant, list[str]]) -> list[Mutant]:
    error = f"git cannot tell what has changed since {commit}"
    modified = output("git", "diff", "--name-only", commit, "--", error=error)
    untracked = output("git", "ls-files", "--others", "--exclude-standard", error=error)
    changed = {*modified.splitlines(), *untracked.splitlines()}
    selected = []
    for mutant, files in sources.items():
        headers = [file.removesuffix(".cpp") + ".hpp" for file in files]
        if changed & {str(mutant.path), mutant.test_file, *files, *headers}:
            selected.append(mutant)
    return selected
