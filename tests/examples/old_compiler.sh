#!/usr/bin/env bash
# An outdated compiler gets a single clear error, from both CMake and the headers.
#
# usage: old_compiler.sh
#
# Exit: 0 pass, 1 fail, 77 clang 14 is missing (tools/setup integration installs it).
set -eu
hash clang++-14 || exit 77
top=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
work=$(mktemp -d)
trap '[ $? = 0 ] || head -n 40 "$work/said" >&2; rm -rf "$work"' EXIT

# fails_once PATTERN COMMAND...: the command fails with that error, and only one line has PATTERN.
fails_once() {
  if "${@:2}" >"$work/said" 2>&1; then exit 1; fi
  grep -qF 'is too old: snowflk needs g++ 12, clang 19, or a newer one.' "$work/said"
  [ "$(grep -c "$1" "$work/said")" = 1 ]
}

fails_once 'CMake Error' cmake -S "$top" -B "$work/built" -G Ninja -DCMAKE_CXX_COMPILER=clang++-14
compile=(clang++-14 -std=c++20 -fsyntax-only -isystem "$top/core/public" -isystem "$top")
fails_once 'error:' "${compile[@]}" "$top/examples/counter.cpp"
fails_once 'error:' "${compile[@]}" "$top/examples/bare_raft.cpp"
"${compile[@]}" "$top/examples/notes.cpp" 2>"$work/said"  # bitcask.hpp supports older compilers.
