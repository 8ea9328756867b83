#!/usr/bin/env bash
# Startup optimizations must not change behaviour: the reduced snowflk_runner binary, registering
# only the requested subcommand, and loading OpenSSL lazily.
#
# usage: start.sh SNOWFLK RUNNER
#
# Exit: 0 pass, 1 fail.
set -eu
snowflk=$(readlink -f "${1:?usage: start.sh SNOWFLK RUNNER}")
runner=$(readlink -f "${2:?usage: start.sh SNOWFLK RUNNER}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'echo "line $LINENO fails: $BASH_COMMAND" >&2; exit 1' ERR
cd "$work"

for program in "$snowflk" "$runner"; do
  mkdir "${program##*/}"
  (
    cd "${program##*/}"
    "$program" sim run figure8 --page page.html --trace trace --history history
    "$program" sim swarm --seeds 1..3 --json | grep -o '"digest":"[0-9a-f]*"'
    "$program" sim swarm --help
    "$program" sim run figure8 --sed 1 2>&1 || echo "exit $?"
  ) >"${program##*/}/printed"
done
diff -r "${snowflk##*/}" "${runner##*/}"

# `help` has all commands, and `--help` only the named one.
for group in '' sim; do
  "$snowflk" help $group | sed -n '/^Subcommands:/,/^$/p' | grep -oP '^  \K\S+' >names
  while read -r name; do
    diff <("$snowflk" help $group "$name") <("$snowflk" $group "$name" --help)
  done <names
done

echo secret | "$snowflk" password admin >users.txt
"$snowflk" certs certs --cluster-id 1 --node 1 >/dev/null
echo 'This is no library.' | tee libssl.so.3 >libcrypto.so.3
# conda's compiler adds an RPATH, which would take precedence over LD_LIBRARY_PATH.
loader=$(readelf --program-headers "$snowflk" | sed -n 's/.*interpreter: \(.*\)]/\1/p')
rpath=$(readelf --dynamic "$snowflk" | sed -n 's/.*(R.*PATH).*\[\(.*\)]/\1/p')
without_openssl() {
  timeout 60 "$loader" --inhibit-rpath '' --library-path "$work:$rpath" "$snowflk" "$@"
}
refuses() {
  local code=0
  without_openssl "$@" <<<secret 2>said || code=$?
  ((code == 1 || code == 2)) && grep -q 'TLS and passwords need OpenSSL 3' said && return
  cat said >&2
  return 1
}
without_openssl sim run figure8 >/dev/null
refuses password admin
refuses certs more --cluster-id 1 --node 1
node=(serve --bootstrap --data-dir data --cluster-id 1 --node-id 1 --peers "1=127.0.0.1:7101")
refuses "${node[@]}" --users-file users.txt
refuses "${node[@]}" --tls-cert certs/node1.crt --tls-key certs/node1.key --tls-ca certs/ca.crt
