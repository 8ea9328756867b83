#!/usr/bin/env bash
# Runs the README's first two commands on the last commit, in a fresh chroot of this OS release.
# Then runs the integration tests. No test may be skipped but those that need TLC or conda-forge.
#
# usage: readme_in_fresh_root.sh
#
# It needs root, and `tools/setup fresh-root`.
#
# Exit: 0 pass, 1 fail.
set -euo pipefail
top=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
# shellcheck source=tests/tools/new_root.sh
. "$top/tests/tools/new_root.sh"

git clone -q --no-hardlinks "$top" "$root/tmp/snowflk"
printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"  # Keep services from starting.
chmod +x "$root/usr/sbin/policy-rc.d"
# Make npm trust the host's CA certificates.
cp /etc/ssl/certs/ca-certificates.crt "$root/root/authorities.crt"
echo cafile=/root/authorities.crt >"$root/root/.npmrc"

mapfile -t commands < <(grep -m 2 -oP '^    \Ktools/.*' "$top/README.md")
[ "${commands[1]}" = tools/test ]
for command in "${commands[@]}" 'tools/test --integration'; do
  time show "cd snowflk; $command" | tee -a "$work/printed"
done
diff <(grep -oP '\S+(?= \(Skipped\))' "$work/printed" | sort) \
  <(printf '%s\n' examples/assertions/catch2_3 programs/maelstrom_go tools/tlc)
tail -n 1 "$work/printed"
