"""MESSAGES.md. The program lists the messages and fields; headers supply comments and types."""
from collections.abc import Iterator
from pathlib import Path

from mutation.report import row, table

from .sources import Program, find

DOC_COMMENT = r"((?:^ *///.*\n)*)"


def unwrap(comment: str) -> str:
    return " ".join(comment.replace("///", "").split())


def describe_field(name: str, struct_body: str) -> str:
    pattern = rf"{DOC_COMMENT}^  (\w+) {name}\b[^;\n]*;(?: *//(.*))?"
    above, type_name, beside = find(pattern, struct_body).groups("")
    comment = unwrap(above + beside)
    return f"`{name} {type_name}`" + (f": {comment}" if comment else "")


def messages(program: Program) -> Iterator[str]:
    headers = [Path("core/raft/messages.hpp"), *Path("core/wire").glob("*.hpp")]
    source = "".join(header.read_text() for header in headers)
    lines = [table(("kind", "name", "since protocol version", "fields", "meaning"), [])]
    for kind, name, since, *fields in sorted(program.rows("message"), key=lambda it: int(it[0])):
        pattern = rf'{DOC_COMMENT}^struct .*\n.* kName = "{name}";((?s:.*?))^}};'
        comment, body = find(pattern, source).groups()
        described = "<br>".join(describe_field(field, body) for field in fields)
        meaning = f" {unwrap(comment)} |" if comment else " |"
        lines.append(row((kind, f"`{name}`", since, described)) + meaning)
    yield "# Messages between peers"
    yield "\n".join(lines)
