#!/usr/bin/env bash
# Secures and monitors three nodes as the manual describes, with real clients and Prometheus.
#
# usage: operations.sh SNOWFLK
#
# Exit: 0 pass, 1 fail.
set -eu
snowflk=$(readlink -f "${1:?usage: operations.sh SNOWFLK}")
top=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
"$top/tools/setup" integration
scratch=$(mktemp -d)
pids=()
trap 'kill -9 "${pids[@]}" 2>/dev/null || true; wait; rm -rf "$scratch"' EXIT
cd "$scratch"
python=/usr/bin/python3  # Debian installs redis-py for this interpreter.
# A loopback address private to this run.
host=127.35.$(($$ / 250 % 250)).$(($$ % 250 + 1))

fail() { tail -n 15 ./*.log; echo "FAILED: $*"; exit 1; }
tries() {  # tries COUNT PATTERN COMMAND...: its output, with "exit=CODE" behind it, must match
  local count=$1 pattern=$2 said
  shift 2
  while ((count--)); do
    said=$("$@" 2>&1) && said+=" exit=0" || said+=" exit=$?"
    if grep -m 1 -E -- "$pattern" <<<"$said"; then return; fi
    sleep 0.2
  done
  fail "$* printed '$said', and not '$pattern'"
}
says() { tries 1 "$@"; }
soon() { tries 400 "$@"; }
get() { curl -s --noproxy '*' -w 'status=%{http_code}' "http://$host:$1$2"; }  # get PORT PATH
cli() {
  redis-cli -h "$host" -p 6301 --tls --cacert certs/ca.crt --cert certs/client-a.crt \
    --key certs/client-a.key "$@"
}
as() { REDISCLI_AUTH=secret-$1 cli --user "$@"; }  # as USER WORD...
run() {  # run USER WORD...: a command of snowflk
  "$snowflk" "${@:2}" --at "$host:6301" --user "$1" --tls-ca certs/ca.crt \
    --tls-cert certs/client-a.crt --tls-key certs/client-a.key <<<"secret-$1"
}
start() {  # start NODE FLAG...
  "$snowflk" serve --config "$1.yml" "${@:2}" 2>"$1.log" &
  pids[$1]=$!
}

for id in 1 2 3 4; do
  cat >$id.yml <<END
data_dir: data$id
listen_clients: $host:630$id
listen_peers: $host:710$id
listen_metrics: $host:930$id
users_file: users
tls_cert: certs/node$id.crt
tls_key: certs/node$id.key
tls_ca: certs/ca.crt
tls_clients: mutual
log_format: json
log_level: debug
journal: journal$id
segment_size: 64KiB
END
done
for id in 1 2 3; do
  printf '%s\n' "cluster_id: 7" "node_id: $id" \
    "peers: 1=$host:7101,2=$host:7102,3=$host:7103" >>$id.yml
done
printf '%s\n' "join: $host:6301" "join_user: read" "join_password_file: password" >>4.yml
echo secret-read >password

echo "== Files"
says 'cannot open users.* exit=1' "$snowflk" config check 1.yml
says '"level":"error".*cannot open users.* exit=1' "$snowflk" serve --config 1.yml --bootstrap
[ ! -e data1 ] || fail "a refused start has made its directory"
for user in read write admin; do
  "$snowflk" password $user --rights $user <<<secret-$user
done >users
"$snowflk" certs certs --config 1.yml --client a
says 'kept certs/node1.crt' "$snowflk" certs certs --config 1.yml --node "4=$host"
says 'not a host name.* exit=1' "$snowflk" certs certs --cluster-id 7 --node 5=URI:x
says 'names node 1 of cluster 7.* exit=1' "$snowflk" certs certs --cluster-id 8 --node 1
says 'does not name n1.* exit=1' "$snowflk" certs certs --cluster-id 7 --node 1=n1
# Renewal must keep the certificate's host, which the clients below verify.
says 'made certs/node1.crt' "$snowflk" certs certs --cluster-id 7 --node 1=n1 --renew
says 'users_file is missing' "$snowflk" config check <(grep -v users_file 4.yml)
says 'a port of its own' "$snowflk" config check <(sed s/:9301/:6301/ 1.yml)
mkfifo pipe
says 'pipe is not a regular file' "$snowflk" config check <(sed 's/ users$/ pipe/' 1.yml)
says '^600 ' stat -c %a certs/ca.key
for id in 1 4; do says 'is valid: it has 3 users.* exit=0' "$snowflk" config check $id.yml; done

echo "== The start"
$python -u -c 'import socket
server = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
server.bind("notify")
while True: print(server.recv(99).decode())' >notified &
pids[5]=$!
soon exit=0 test -S notify
NOTIFY_SOCKET=$scratch/notify start 1 --bootstrap
soon READY=1 cat notified
says status=200 get 9301 /health
says status=503 get 9301 /ready
for id in 2 3; do start $id --bootstrap; done
soon status=200 get 9301 /ready
soon ^OK as write set k v

echo "== Who is refused"
says DENIED redis-cli -h "$host" -p 6301 del k
says 'certificate required.* exit=1' "$snowflk" status --at "$host:6301" --tls-ca certs/ca.crt
says 'certificate was rejected.* exit=1' "$snowflk" status --at "$host:6301" --tls
says NOAUTH cli del k
says WRONGPASS cli auth write secret-read
says 'WRONGPASS.* exit=1' run secret-as-a-name status
says NOPERM as read del k
says 'NOPERM.* exit=1' run write member remove 3
says 'NOPERM.* exit=1' run write merge
soon '^v ' as read get k
says raft_num_voters:3 as read info raft
soon exit=0 run read status
says exit=0 "$snowflk" backup data2 backup  # It needs neither a login nor a certificate.

echo "== Libraries"
soon "^b'v'" $python -c "import redis
print(redis.Redis('$host', 6301, username='read', password='secret-read', ssl=True,
  ssl_check_hostname=True, ssl_ca_certs='certs/ca.crt', ssl_certfile='certs/client-a.crt',
  ssl_keyfile='certs/client-a.key').get('k'))"
before=$(as read info raft | grep raft_commit_index)
says '^v exit=0' as read <<<$'multi\nexists k\nget k\nexec'
says EXECABORT as read <<<$'multi\nget k\ndel k\nexec'
says "^$before" as read info raft
NODE_PATH=/usr/share/nodejs soon '^v ' node -e "
const file = (name) => require('fs').readFileSync('certs/' + name);
const client = require('redis').createClient({username: 'read', password: 'secret-read', socket: {
  host: '$host', port: 6301, tls: true,
  ca: file('ca.crt'), cert: file('client-a.crt'), key: file('client-a.key')}});
client.connect().then(() => client.get('k')).then(console.log).then(() => client.quit());"

echo "== A newcomer gets a snapshot"
value=$(printf '%01000d' 0)
for ((i = 0; i < 600; i++)); do echo "set key$((i % 100)) $value"; done | as write >/dev/null
says exit=0 run admin member transfer 1
says exit=0 run admin merge
start 4
soon 'waiting' get 9304 /ready
says exit=0 run admin member add 4
soon '^snowflk_bitcask_installs_total [1-9]' get 9304 /metrics
soon '^snowflk_bitcask_live_bytes 10[0-9]{4}$' get 9304 /metrics
says exit=0 run admin member remove 4
soon status=503 get 9304 /ready

echo "== A reload"
cp 1.yml node.yml
reload() {  # as systemd does it
  sed -n "s|@bin@/snowflk|$snowflk|; s|@etc@/snowflk|.|; s/^ExecReload=//p" \
    "$top/cmake/install/snowflk.service.in" | MAINPID=${pids[1]} sh -e
}
echo 'late read secret-"late' >>users
says 'users:4: .* exit=1' reload
soon '^snowflk_reload_failed 1' get 9301 /metrics
says 'cannot reload: users:4: ' cat 1.log
says PONG as read ping
sed -i '/^late\|^write/d' users
says exit=0 reload
soon '^snowflk_reload_failed 0' get 9301 /metrics
says WRONGPASS as write ping
says 'warning: member 1: it has different users' run admin status

echo "== An authority with new dates, and a system that asks for TLS 1.3"
openssl x509 -in certs/ca.crt -signkey certs/ca.key -days 99 -out renewed.crt
mv renewed.crt certs/ca.crt
lines=$(wc -l <1.log)
says exit=0 reload
soon 'has reloaded' tail -n "+$((lines + 1))" 1.log
says PONG as read ping
says '^ exit=1' grep 'is down' <(tail -n "+$((lines + 1))" 1.log)
with_tls_1_2() {
  openssl s_client -connect "$host:6304" -tls1_2 -cert certs/client-a.crt \
    -key certs/client-a.key </dev/null
}
says 'Cipher is ECDHE' with_tls_1_2
kill "${pids[4]}"
wait "${pids[4]}"
printf '%s\n' openssl_conf=a '[a]' ssl_conf=b '[b]' system_default=c '[c]' MinProtocol=TLSv1.3 >tls
OPENSSL_CONF=tls start 4
soon 'alert protocol version' with_tls_1_2
cp -r certs mixed
cp mixed/node1.key mixed/client-a.key
says 'warning: .* is not the key' "$snowflk" certs mixed --client a
echo nonsense >mixed/client-a.crt
says 'warning: .* cannot be read' "$snowflk" certs mixed --client a

echo "== No password is kept"
{ as admin info; as admin config get '*'; as admin client list; get 9301 /metrics; } >shown
says ^users_file cat shown
says '^ exit=1' grep -rlE 'secret-|scrypt' shown ./*.log journal? data?

echo "== Prometheus"
get 9301 /metrics | sed '$d' >scraped
says '^ exit=0' promtool check metrics <scraped
for name in resp_logins_refused_total resp_commands_denied_total raft_leader_changes_total \
  raft_proposals_total disk_fsync_duration_seconds_count disk_free_bytes bitcask_merges_total \
  'resp_command_duration_seconds_count.kind="write".' tls_certificate_end_timestamp_seconds; do
  says "^snowflk_$name [1-9]" cat scraped
done
promtool test rules "$top/tests/cluster/alerts_test.yml"
cat >prometheus.yml <<END
global: { scrape_interval: 1s, evaluation_interval: 1s }
rule_files: ["$top/docs/run/alerts.yml"]
scrape_configs:
  - job_name: snowflk
    static_configs: [{ targets: ["$host:9301", "$host:9302", "$host:9303"] }]
END
prometheus --config.file prometheus.yml --storage.tsdb.path series \
  --web.listen-address "$host:9390" 2>prometheus.log &
pids[6]=$!
soon ',"3"]' get 9390 '/api/v1/query?query=sum(snowflk_ready)'
# Only node 1 has reloaded its users so far.
soon "SnowflkProtectionDiffers[^}]*$host:9301" get 9390 /api/v1/alerts
kill -HUP "${pids[2]}" "${pids[3]}"
soon '"alerts":\[\]' get 9390 /api/v1/alerts
kill -9 "${pids[2]}" "${pids[3]}"
soon 'SnowflkNoLeader","alertstate":"firing"' get 9390 '/api/v1/query?query=ALERTS'
says 'knows no leader' get 9301 /ready

kill "${pids[1]}"
wait "${pids[1]}" || fail "node 1 has not stopped cleanly"
soon STOPPING=1 cat notified
cat 1.log 4.log | $python -m json.tool --json-lines >/dev/null || fail "a log is not JSON"
