"""A test fixture: a temporary repository with a copy of the Python tools."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

TOP = Path(__file__).resolve().parents[2]


class ScratchTree(unittest.TestCase):
    tool: str

    def setUp(self) -> None:
        self.top = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.top)
        self.env = {key: value for key, value in os.environ.items() if not key.startswith("GIT_")}
        self.copy(self.tool, "tools/mutation", "tools/docgen")

    def copy(self, *paths: str) -> None:
        subprocess.check_call(["cp", "-r", "--parents", *paths, self.top], cwd=TOP)

    def write(self, path: str, text: str) -> None:
        (self.top / path).parent.mkdir(parents=True, exist_ok=True)
        (self.top / path).write_text(text)

    def read(self, path: str) -> str:
        return (self.top / path).read_text()

    def call(self, arguments: str, code: int = 0, **env: str) -> str:
        """Runs the tool, checks its exit code, and returns its stdout and stderr."""
        result = subprocess.run([self.top / self.tool, *arguments.split()], env=self.env | env,
                                capture_output=True, text=True)
        self.assertNotIn("Traceback", result.stderr)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result.stdout + result.stderr
