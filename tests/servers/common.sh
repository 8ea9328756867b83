#!/usr/bin/env bash
# Each script of this folder sources this file. Its argument is the folder of the built programs.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$(readlink -f "$0")")/../programs/common.sh"
rm ./*.py
cp "$top"/tests/servers/*.py "$top"/examples/new/server/{server,workload}.py .

# A client for tests that look only at the servers: it claims a write, and reads it back at the end.
cat >idle_client.sh <<'END'
echo '{"process": 0, "type": "invoke", "f": "SET", "args": ["k", "v"]}'
echo '{"process": 0, "type": "ok", "f": "SET", "reply": {"status": "OK"}}'
cat
echo '{"process": 0, "type": "invoke", "f": "GET", "args": ["k"]}'
echo '{"process": 0, "type": "ok", "f": "GET", "reply": "v"}'
END
idle=(--client 'sh idle_client.sh')

scenario() {  # scenario NAME NODES STEPS: writes NAME.json
  echo "{\"format\": 3, \"story\": \"A test.\", \"nodes\": $2, \"script\": [$3]}" >"$1.json"
}
with_server() { snowflk sim run --no-strict "$1.json" --server "$2" "${idle[@]}" "${@:3}"; }
