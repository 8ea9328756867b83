#!/usr/bin/env bash
# The commands of `snowflk sim` on the starter's server, and the errors of a wrong description.
# shellcheck source=tests/servers/common.sh
. "$(dirname "$(readlink -f "$0")")/common.sh"
kv=(--server 'python3 server.py {ip}' --client 'python3 workload.py')

(
  green snowflk sim new --kind server starter
  cd starter
  exits 5 eval "$(sed -n 's/^    //p' README.md)"
  says 'unsynced bytes of values.log'
  [ -s "$(offered 'to look at it' | cut -d ' ' -f 2)" ]
  python3 -c 'import json, sys; assert len(json.load(sys.stdin)["script"]) <= 3' <./*.min.json
  exits 5 eval "$(offered 'to read its story') --trace lost.trace"
  says 'the client connects to n1:7000'
  exits 5 snowflk sim replay lost.trace "${kv[@]}"
  green snowflk sim shrink lost.trace "${kv[@]}"

  sed -i 's/# The bug: \(os.fsync(log.fileno())\).*/\1/' server.py
  red snowflk sim replay lost.trace "${kv[@]}"
  says "$PWD/server.py"
  never_says "$PWD/workload.py"
  for jobs in 1 2; do
    touch "unrelated.$jobs."{1..100}
    green snowflk sim swarm --seeds 12 --nodes 1 --jobs $jobs "${kv[@]}"
    digest
  done >digests
  [ "$(sort -u digests | wc -l)" = 1 ] || fail '--jobs or other files change the digest'
  green snowflk sim campaign run --count 4 --nodes 1 "${kv[@]}"
)

scenario short 2 '{"run": "3s"}'
green with_server short \
  "echo {id} {ip} {name} {nodes} {first:fresh} {peers} {others} {peers:{id}={name}} '{x}'; sleep 1d"
says 'prints: 2 127.1.0.2 n2 2 fresh 127.1.0.1,127.1.0.2 127.1.0.1 1=n1,2=n2 {x}'

# A look inside, at any event
stores=(short.json --server 'python3 odd_server.py stores synced' "${idle[@]}" --at 1h)
green snowflk sim replay "${stores[@]}" --save-files files --dump-cores cores
says 'n2: python3 (thread 101) waits in sleep()'
never_says durable
[ "$(cat files/n2/file)" = new ]
readelf -h cores/* | grep -q 'CORE'
exits 1 snowflk sim replay "${stores[@]}" --save-files files

# Failures of the server and of the client
exits 3 with_server short 'python3 odd_server.py crashes'
says 'server_exit does not hold: n'
says 'killed by SIGSEGV'
exits 3 snowflk sim run short.json --server 'python3 odd_server.py crashes' --client resp:7000
exits 3 snowflk sim run short.json --server 'sleep 1d' --client 'sh idle_client.sh; exit 3'
says 'the client fails: its command exits with status 3'
exits 1 snowflk sim run short.json --server 'sleep 1d' --client 'echo hello'
says "the client's standard output must be a history"
exits 1 snowflk sim run short.json --server './missing' --client resp:7000
says './missing: not found'
exits 1 snowflk sim run short.json --server 'python3 odd_server.py deadlocks' --client resp:7000
says 'no operation succeeds within'
says 'futex'
scenario request 1 '{"propose": ["GET", "twice"]}, {"run": "1s"}'
exits 3 snowflk sim run request.json --server 'python3 odd_server.py replies_twice' \
  --client resp:7000
says 'valid_reply does not hold'

# A client that cannot notice a bug gives no pass.
exits 8 snowflk sim swarm --seeds 2 --server 'sleep 1d' --client 'sh idle_client.sh </dev/null'
says 'the client has not read 1 of its keys'
exits 8 snowflk sim swarm --seeds 2 --server 'sleep 1d' "${idle[@]}"
says 'the client has never connected'

scenario restart 1 '{"power_cut": 1}, {"restart": 1}'
exits 8 snowflk sim run restart.json --seeds 1..2 --server 'redis-server --protected-mode no' \
  --client resp:6379
says 'nothing was written before the faults stopped'

# The reasons for a failed start
exits 1 snowflk sim run restart.json --server redis-server --client resp:6379
says 'the last error reply: DENIED'
exits 1 snowflk sim run restart.json --server 'redis-server --bind 127.0.0.1' --client resp:6379
says 'cannot connect to n1:6379'
says '127.0.0.1:6379 (which other machines cannot reach)'
echo 'not a database' >dump.rdb
exits 1 snowflk sim run restart.json --server redis-server --client resp:6379
says 'have found dump.rdb where you started snowflk'
rm dump.rdb

# Without power cuts, a server needs no sync.
green snowflk sim swarm --seeds 13..40 --nodes 1 --no-faults power-cuts "${kv[@]}"

(mkdir below && cd below && cp ../short.json ../idle_client.sh . &&
  green with_server short 'python3 ../odd_server.py reads_clock')
green with_server short 'date +%F; sleep 1d' --date 2031-02-28
says 'prints: 2031-02-28'

# Wrong options
exits 1 snowflk sim hunt --server true
says '--server needs --client'
exits 1 snowflk sim hunt --server true --client resp:0
says 'expected a port'
exits 1 snowflk sim hunt --server true --client resp:1 --faults drift
exits 1 snowflk sim hunt --server true --client resp:1 --disk fat
exits 1 snowflk sim hunt --server true --client resp:1 --date 2031-02-29
says '--date: expected a day'
exits 1 snowflk sim hunt --client resp:1
