#!/usr/bin/env bash
# What the supervisor cannot control is its own limit (exit 8), and programs cannot reach outside.
# shellcheck source=tests/servers/common.sh
. "$(dirname "$(readlink -f "$0")")/common.sh"
scenario short 1 '{"run": "3s"}'
odd() { with_server short "python3 odd_server.py $1" "${@:2}"; }

exits 8 odd counts --node-timeout 2s
says 'without a system call'
exits 8 snowflk sim run short.json --server 'python3 odd_server.py spins' --client resp:7000
says 'a thread spins'
scenario long 1 '{"run": "20s"}'  # At a microsecond for each call, that would take minutes.
green timeout 2m snowflk sim run --no-strict long.json "${idle[@]}" \
  --server 'python3 odd_server.py calls_for_ever'
exits 8 odd calls_unknown
says 'system call 999 of x86_64 is not simulated'
exits 8 odd sends_udp
says 'only TCP is simulated'
exits 8 confine no-ptrace snowflk sim run short.json --server 'sleep 1d' "${idle[@]}"
says 'ptrace'

echo kept >outside.txt
for change in "echo changed >$work/outside.txt" "rm $work/outside.txt" "mv $work/outside.txt x"; do
  with_server short "$change; exec sleep 1d" >out 2>&1 || true
  [ "$(cat outside.txt)" = kept ] || fail "$change has changed a real file"
done
exits 8 with_server short 'echo more >>outside.txt; exec sleep 1d'
says 'exists outside the simulation'
green with_server short "echo changed >outside.txt; touch new $work/new /tmp/new.$$; exec sleep 1d"
[[ $(cat outside.txt) = kept && ! -e new && ! -e /tmp/new.$$ ]] || fail 'a real file has changed'

# A real process, which listens on a real port.
python3 -c 'import socket
server = socket.create_server(("127.0.0.1", 0))
print(server.getsockname()[1], flush=True)
server.settimeout(120)
server.accept()' >port &
listener=$!
trap 'kill $listener; rm -rf "$work"' EXIT
until [ -s port ]; do sleep 0.1; done
green odd "reaches_out $(cat port) $listener"
says 'connect fails: Connection refused'
says 'kill fails: No such process'
never_says succeeds
kill -0 $listener

# No process outlives the command, even if it is killed.
marker=$((RANDOM + 900000))
count_sleepers() { grep -las "^sleep $marker" /proc/[0-9]*/cmdline | wc -l; }
green with_server short "setsid sleep $marker & exec sleep $marker"
[ "$(count_sleepers)" = 0 ] || fail 'a process has outlived the run'
printf 'sleep %s & exec python3 odd_server.py counts' $marker >start.sh
snowflk sim run short.json --server 'sh start.sh' --node-timeout 1m "${idle[@]}" >out 2>&1 &
until [ "$(count_sleepers)" != 0 ]; do sleep 0.1; done
kill -9 $!
for _ in {1..100}; do [ "$(count_sleepers)" = 0 ] || sleep 0.1; done
[ "$(count_sleepers)" = 0 ] || fail 'a process has outlived the killed command'
