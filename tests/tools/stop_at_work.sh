#!/usr/bin/env bash
# Runs a command with two jobs, and sends it a signal once both workers exist. As from a terminal,
# the signal reaches the workers too. The exit code is that of the command.
#
# usage: stop_at_work.sh SIGNAL COMMAND...
set -u
signal=$1
shift
set -m  # The command gets its own process group, and does not ignore SIGINT.
"$@" --jobs 2 &
set +m
while [ -e "/proc/$!" ] && [ "$(wc -w <"/proc/$!/task/$!/children")" -lt 2 ]; do sleep 0.05; done
kill -s "$signal" "$!" "-$!"
wait "$!"
