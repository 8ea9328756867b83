"""Runs the scenarios that were written for an older release on the current one.

usage: current_release.py SNOWFLK FIRST..LAST

Regression scenarios keep the release on which they reproduce their bug. This test runs a copy of
each with "release": "current". Timeouts are preserved, because scripts depend on them.
"""
import json
import subprocess
import sys
import tempfile
from pathlib import Path

SCENARIOS = Path(__file__).resolve().parents[2] / "scenarios"

FORM_1_TIMEOUTS = {
    "election_timeout_min": "150ms",
    "election_timeout_max": "300ms",
    "heartbeat_interval": "50ms",
    "park_timeout": "600ms",
    "request_timeout": "2s",
}

ABOUT_OLDER_RELEASES = {
    # These need a command or a file format that only an upgrade enables.
    "S217_isolated_node_replaces_a_damaged_hint",
    "V6_old_follower_skips_a_command",
    "V8_absent_member_is_not_forgotten",
    "given_up_member",
    "new_command_waits",
    # On shutdown, a 0.1 leader steps down immediately. Later ones transfer leadership first.
    "node_appends_and_halts_in_one_step",
    # Since 0.3, a leader that cannot reach a quorum does not begin a membership change.
    "single_server_bug_of_2015",
}

# These expect a corrupt node to stay out of service, so they run with repair disabled.
WITHOUT_REPAIR = {
    "B72_rotten_entry_is_dropped_as_torn",
    "K11_rotten_record_is_read",
    "S34_rot_is_met_while_applying",
    "W18_rotten_entry_is_sent_to_a_follower",
    "rot_is_not_a_torn_tail",
}

# This names a file by its number, which copies of hint files would shift.
WITHOUT_HINT_COPIES = {"S169_rot_in_a_file_that_is_not_listed"}


def on_current_release(name: str, scenario: dict) -> dict:
    node = dict(scenario.get("node", {}))
    node.pop("minor", None)
    node.pop("release", None)
    if scenario.get("form", 1) == 1 and "release" not in scenario and not scenario.get("swarm"):
        node = FORM_1_TIMEOUTS | node
    if name in WITHOUT_REPAIR:
        node["repairs"] = False
    if name in WITHOUT_HINT_COPIES:
        node["copies_hints"] = False
    return scenario | {"release": "current", "node": node}


def main(program: str, seeds: str) -> int:
    paths = sorted(SCENARIOS.rglob("*.json"))
    listed = ABOUT_OLDER_RELEASES | WITHOUT_REPAIR | WITHOUT_HINT_COPIES
    if unknown := listed - {path.stem for path in paths}:
        sys.exit(f"no such scenarios: {', '.join(sorted(unknown))}")
    ran = failed = 0
    with tempfile.TemporaryDirectory() as directory:
        for path in paths:
            scenario = json.loads(path.read_text())
            if scenario.get("release") == "current" or path.stem in ABOUT_OLDER_RELEASES:
                continue
            copy = Path(directory, path.name)
            copy.write_text(json.dumps(on_current_release(path.stem, scenario)))
            command = [program, "sim", "run", copy, "--seeds", seeds, "--failures", "none"]
            if "seed" not in scenario:  # A saved failure applies only to its own seed and release.
                command.append("--strict")
            result = subprocess.run([*command, "--quiet"], capture_output=True, text=True)
            ran += 1
            if result.returncode != 0:
                failed += 1
                print(f"{path} fails as {copy.read_text()}\n{result.stdout}{result.stderr}")
    print(f"scenarios={ran} failed={failed}")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) == 3 else __doc__)
