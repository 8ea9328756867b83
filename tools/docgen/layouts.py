"""LAYOUTS.md quotes the opening comment, and some declarations, of each format's header."""
import re
from collections.abc import Iterator
from pathlib import Path

from mutation.report import table

from .sources import Program, find

RECOVERY = "core/bitcask/recovery/classify.hpp"


def excerpt(path: str, first: str, last: str) -> str:
    """The non-empty lines from the one that matches `first` to the next that matches `last`."""
    text = find(rf"^.*{first}.*\n(?s:.*?){last}.*", Path(path).read_text())[0]
    return "\n".join(["```cpp", *filter(None, text.splitlines()), "```"])


def section(title: str, path: str, *excerpts: tuple[str, str]) -> str:
    comment = find(r"\A(//.*\n)+", Path(path).read_text())[0]
    text = re.sub(r"(?m)^// ?", "", comment)
    blocks = [f"## {title}", f"[`{path}`](../../{path})", f"```text\n{text}```"]
    return "\n\n".join(blocks + [excerpt(path, *bounds) for bounds in excerpts])


def recovery_table(program: Program) -> str:
    """Merges the cases of each rule into one row. The rules for damage come last."""
    cases: dict[tuple[str, str], list[list[str]]] = {}
    for *inputs, verdict, rule in program.rows("recovery"):
        cases.setdefault((verdict, rule), []).append(inputs)
    rows = []
    for verdict, rule in sorted(cases, key=lambda key: key[0] in ("torn", "rotten")):
        columns = (", ".join(dict.fromkeys(values)) for values in zip(*cases[verdict, rule]))
        rows.append([*columns, verdict, f"`{rule}`"])
    return table(("standing", "head", "body", "class", "rule"), rows)


def layouts(program: Program) -> Iterator[str]:
    yield "# Layouts on the wire and on disk"
    yield section("Frame", "core/wire/frame.hpp")
    yield section("Faults of a frame", "core/wire/frame_fault.hpp",
                  ("^SNOWFLK_ENUM", "^bool must_close_stream"))
    yield section("Fields", "core/trace/codec.hpp")
    yield section("Limits of frames and requests", "core/wire/limits.hpp",
                  ("kFrameBytesMax =", "kReplyDepthMax ="))
    yield section("Configuration", "core/raft/configuration.hpp")
    yield section("Part of a snapshot", "core/node/snapshot/snapshot_chunks.hpp")
    yield section("Command", "core/kv/command.hpp")
    yield section("Ops", "core/kv/op.hpp",
                  ("Logs hold these numbers", r"^}\);"))
    yield section("Watch table", "core/kv/watch_table.hpp")
    yield section("Command of a type", "core/typed/typed_service.hpp")
    yield section("State of a type", "core/typed/versioned.hpp")
    yield section("Command of the node", "core/machine/node_command.hpp")
    yield section("Reply", "core/machine/reply.hpp")
    yield section("Directory", "core/io/disk.hpp")
    yield section("Envelope", "core/bitcask/format/envelope.hpp")
    yield section("Metadata", "core/bitcask/format/meta.hpp")
    yield section("Ids", "core/bitcask/format/directory_ids.hpp")
    yield section("Log end", "core/bitcask/format/log_end.hpp")
    yield section("Pending entries", "core/bitcask/format/pending.hpp")
    yield section("Manifest", "core/bitcask/format/manifest.hpp")
    yield section("Segment", "core/bitcask/format/segment.hpp")
    yield section("Batch", "core/bitcask/format/batch.hpp")
    yield section("Record", "core/bitcask/format/record.hpp")
    yield section("Hint", "core/bitcask/format/hint.hpp")
    yield section("State of a snapshot", "core/node/snapshot/snapshot_state.hpp",
                  ("^struct SnapshotState", "^};"))
    yield section("Checkpoint", "core/node/snapshot/install_checkpoint.hpp")
    yield section("Merged file", "core/bitcask/format/merged_file.hpp")
    yield section("Rules of recovery", RECOVERY)
    yield recovery_table(program)
    yield excerpt(RECOVERY, "What the rest of the log proves", "^$")
    yield excerpt(RECOVERY, "^namespace rules", "^}")
