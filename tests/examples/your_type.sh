#!/usr/bin/env bash
# Runs the commands in docs/build-on/YOUR_TYPE.md: installs snowflk, builds the example in a new
# directory, and tests it in simulated clusters. Then rebuilds it with pkg-config.
#
# usage: your_type.sh BUILD
#   BUILD   where snowflk was built
#
# Exit: 0 pass, 1 fail.
set -eu
build=$(readlink -f "${1:?usage: your_type.sh BUILD}")
top=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
page=$top/docs/build-on/YOUR_TYPE.md
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# shellcheck source=tests/examples/pages.sh
. "$top/tests/examples/pages.sh"

export HOME=$work  # The page installs to ~/snowflk.
cd "$top"
install=$(block "$page" sh 1 | grep '^cmake --install')
eval "${install/build\/release/\"$build\"}" >"$work/install.log"

mkdir "$work/counter"
cd "$work/counter"
block "$page" cpp >counter.cpp
block "$page" cmake >CMakeLists.txt
block "$page" sh 2 >commands
bash -eu commands >"$work/out" 2>&1 || { cat "$work/out" >&2; exit 1; }
grep -q 'seeds=200 passed=200 failed=0' "$work/out"

export PKG_CONFIG_PATH=$work/snowflk/lib/pkgconfig
# shellcheck disable=SC2046  # They are several words.
g++ -std=c++20 counter.cpp $(pkg-config --cflags --libs snowflk) -o counter
./counter version
