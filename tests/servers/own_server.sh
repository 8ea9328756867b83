#!/usr/bin/env bash
# Tests `snowflk serve` under the supervisor, on the strict disk.
#
# usage: own_server.sh BIN [SEEDS [OLDER]]
#   SEEDS  the seeds for each job [1..12]
#   OLDER  an older `snowflk`: test only the upgrade from it, which happens at each node's restart
older=${3:+$(readlink -f "$3")}
# shellcheck source=tests/servers/common.sh
. "$(dirname "$(readlink -f "$0")")/common.sh"
cp "$top/tests/servers/serve.sh" .
seeds=${2:-1..12}

passes() {  # passes JOB OPTION...
  green snowflk sim swarm --seeds "$seeds" --disk strict --server "./serve.sh $1" \
    --client resp:6379 "${@:2}"
  echo "$1: $(tail -n 1 out)"
}
tells() {  # tells JOB NODES TEXT: without faults, the job gets that far
  scenario calm "$2" '{"run": "5s"}'
  green snowflk sim run calm.json --server "./serve.sh $1" --client resp:6379
  says "$3"
}

if [ -n "$older" ]; then
  cp "$older" older_snowflk
  passes upgrade
  exit
fi

passes none
passes none --faults clocks,disk-errors,disk-full

tells members 4 'voters: 1,3,4'
passes members --nodes 4

tells maintenance 3 'prints: cluster=2 node=1 entries='
passes maintenance

green snowflk certs certs --cluster-id 1 --node 1=127.1.0.1 --node 2=127.1.0.2 --node 3=127.1.0.3
exits 1 snowflk sim swarm --seeds 1 --server './serve.sh tls' --client resp:6379
says 'is not valid then, pass --date'
passes tls --date "$(date -u -d tomorrow +%F)"
