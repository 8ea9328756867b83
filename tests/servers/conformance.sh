#!/usr/bin/env bash
# Each system call must do under the supervisor what it does on the real kernel, with either way of
# intercepting it, in dynamic and in static programs.
# shellcheck source=tests/servers/common.sh
. "$(dirname "$(readlink -f "$0")")/common.sh"

mkdir real
(cd real && probe >../real.txt 2>&1) || { grep FAILED real.txt; exit 1; }
[ "$(wc -l <real.txt)" -gt 1000 ]
scenario long 1 '{"run": "10m"}'

agrees() {  # agrees PROBE [PREFIX...]
  local server="$1 >seen.txt 2>&1; echo finished; exec sleep 1d"
  rm -rf saved
  green "${@:2}" snowflk sim replay long.json --at 9m --save-files saved --server "$server" \
    "${idle[@]}"
  diff real.txt saved/n1/seen.txt
  green "${@:2}" snowflk sim run --no-strict long.json --server "$server" "${idle[@]}"
  digest >>"$1.digests"
}

# The C library must find the vDSO. Otherwise each clock read is a system call, which takes 1 us.
green with_server long 'python3 odd_server.py reads_clock'
says 'a clock read takes 100 ns'

agrees probe
agrees probe confine no-notification
agrees probe confine container
agrees static_probe
agrees static_probe confine no-notification
for file in probe.digests static_probe.digests; do
  [ "$(sort -u "$file" | wc -l)" = 1 ] || fail "$file has several digests"
done
