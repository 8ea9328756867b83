#!/usr/bin/env bash
# What survives a crash on each kind of disk, and what disk faults look like to a program.
# shellcheck source=tests/servers/common.sh
. "$(dirname "$(readlink -f "$0")")/common.sh"
scenario killed 1 '{"after": "1s", "crash": 1}, {"restart": 1}, {"run": "1s"}'
scenario cut 1 '{"after": "1s", "power_cut": 1}, {"restart": 1}, {"run": "1s"}'

survivors() {  # survivors SCENARIO DISK HOW EXPECTED: all outcomes of 12 seeds, sorted
  local seed found
  found=$(for seed in {1..12}; do
    green with_server "$1" "python3 -S odd_server.py stores $3" --disk "$2" --seed "$seed"
    sed -n 's/.*prints: finds //p' out | head -n 1
  done | LC_ALL=C sort -u | paste -sd ' ')
  [ "$found" = "$4" ] || fail "$1, $2, $3: finds $found instead of $4"
}

survivors killed ext4 unsynced "'new'"
survivors killed strict mapped "'new'"
survivors cut strict synced "'new'"
survivors cut ext4 unsynced "'new' 'old'"
survivors cut strict unsynced "'\\x00\\x00\\x00' 'new' 'old'"
survivors cut ext4 mapped "'new' 'old'"
survivors cut strict mapped_synced "'new'"
survivors cut ext4 new_file "'new'"
survivors cut strict new_file "'new' None"
survivors cut ext4 rename "'new' 'old'"
survivors cut strict rename_synced "'new'"

scenario lost 1 '{"after": "1s", "power_cut": 1, "unsynced": "lost"}, {"restart": 1}, {"run": "1s"}'
green with_server lost 'python3 odd_server.py stores mapped'
says 'loses unsynced bytes of file: 0 to 2'
green with_server lost 'python3 odd_server.py stores rename'
says 'loses the renaming of next to file'

scenario at_rename 1 '{"crash": 1, "at": "before rename"}, {"after": "2s", "restart": 1},
  {"run": "2s"}'
green with_server at_rename 'sleep 1; python3 odd_server.py stores rename_synced'
says "finds 'old'"

green with_server killed 'python3 odd_server.py reads_without_waiting'
says 'read succeeds'
says 'read fails: Resource temporarily unavailable'

scenario full 1 '{"fill": 1}, {"run": "1.5s"}, {"free": 1}, {"run": "2s"}'
green with_server full 'python3 odd_server.py writes'
says 'write fails: No space left on device'
says 'write succeeds'
scenario failing 1 '{"fail": 1, "operation": "sync"}, {"run": "3s"}'
green with_server failing 'python3 odd_server.py writes'
says 'write fails: Input/output error'
