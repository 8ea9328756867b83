#!/usr/bin/env bash
# Builds the last commit as an ordinary user, with the tools of environment.yml and without apt.
#
# usage: from_source.sh readme|pip
#   readme   runs the README's first two commands
#   pip      installs from a local git URL, and runs a scenario outside the checkout
#
# It needs micromamba. If root runs it, the commands run as the user nobody.
#
# Exit: 0 pass, 1 fail.
set -euo pipefail
how=${1:?usage: from_source.sh readme|pip}
top=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git clone -q --no-hardlinks "$top" "$work/snowflk"
cd "$work"
conda=(--yes --quiet --prefix "$work/environment" --override-channels --channel conda-forge)
micromamba create "${conda[@]}" --always-copy --file snowflk/environment.yml
[ "$how" != pip ] || micromamba install "${conda[@]}" --always-copy pip scikit-build-core

user=()
if [ "$(id -u)" = 0 ]; then
  chown -R nobody "$work"
  user=(runuser -u nobody --)
fi
show() {
  echo "\$ $1"
  "${user[@]}" env HOME="$work" micromamba run --prefix "$work/environment" bash -ec "$1"
}

if [ "$how" = pip ]; then
  show "pip install --quiet --no-build-isolation git+file://$work/snowflk"
  rm -rf snowflk
  show 'snowflk sim run isolated_leader --seed 7 | tail -n 1' | grep -Fxf "$top/README.md"
else
  mapfile -t commands < <(grep -m 2 -oP '^    \Ktools/.*' "$top/README.md")
  for command in "${commands[@]}"; do time show "cd snowflk; $command"; done
fi
