#!/usr/bin/env bash
# Uses the tarball and the wheel as an ordinary user, in a fresh chroot that has no compiler.
#
# usage: artifacts_in_fresh_root.sh DIST
#   DIST   the directory that tools/release has filled
#
# It needs root, and `tools/setup fresh-root`.
#
# Exit: 0 pass, 1 fail.
# shellcheck disable=SC2016  # The shell in the root expands these words.
set -euo pipefail
dist=$(readlink -f "${1:?usage: artifacts_in_fresh_root.sh DIST}")
# shellcheck source=tests/tools/new_root.sh
. "$(dirname "$(readlink -f "$0")")/new_root.sh"

cp -r "$dist" "$root/tmp/dist"
inside 'useradd --create-home user'
as_user() {
  echo "\$ $1"
  inside "runuser -u user -- env PATH=/home/user/${prefix:-}/bin:/usr/bin \
    bash -e -o pipefail -c ${1@Q}"
}
as_user 'cd dist; sha256sum --check SHA256SUMS'
as_user 'mkdir ~/unpacked; tar -xf dist/*-linux-x86_64.tar.gz -C ~/unpacked --strip-components 1'

# Without OpenSSL, the command works and names the library that passwords need.
prefix=unpacked
as_user '! test -e /usr/lib/x86_64-linux-gnu/libssl.so.3 || exit 0
  ! said=$(echo secret | snowflk password admin 2>&1); grep libssl.so.3 <<<"$said"'

quietly inside 'apt-get install -y --no-install-recommends python3-venv'
inside '! command -v cc c++ gcc g++ clang cmake'
as_user 'python3 -m venv ~/venv; ~/venv/bin/pip install --quiet --no-index dist/*.whl'

for prefix in unpacked venv; do
  manual=/home/user/$prefix/share/doc/snowflk
  as_user 'command -v snowflk; snowflk version'
  as_user "cd; snowflk sim run $manual/scenarios/election/isolated_leader.json --seed 7 |
    tail -n 1 | grep -Fxf $manual/README.md"
  as_user "cd; code=0; snowflk sim hunt --runs 2000 \
    --node 'MISTAKE=commit python3 $manual/examples/my_raft.py' >hunt || code=\$?
    tail -n 1 hunt; [ \$code = 3 ]"
  as_user 'cd; rm -f playground.html; snowflk sim play; test -s playground.html'
  as_user 'cd; echo secret | snowflk password admin'
  as_user 'cd; snowflk demo --chaos 1 --for 3s | tail -n 1'
done
echo "the tarball and the wheel work in a fresh root"
