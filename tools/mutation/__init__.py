"""The implementation of tools/mutants. All paths are relative to the repository root."""


class Error(Exception):
    """A usage or setup error. The tool prints the message, if any, and exits with code 2."""


def require(condition: object, message: str) -> None:
    if not condition:
        raise Error(f"tools/mutants: {message}")
