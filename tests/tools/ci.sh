#!/usr/bin/env bash
# Checks that .ci/run has no gaps: a change selects the affected sources and tests, and every long
# test belongs to a step.
#
# usage: ci.sh BUILD
#
# Exit: 0 pass, 1 fail.
set -eu
build=$(readlink -f "${1:?usage: ci.sh BUILD}")
top=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

long=$("$top/.ci/run" --help | sed -n 's/^Steps: .*; //p' | tr ' ' '\n')
diff <(echo "suite-under-asan"$'\n'"$long") <(awk '!/^#/ { print $1 }' "$top/.ci/held")
diff <(grep ^long- <<<"$long" | sort) \
  <(grep -ohP 'LABELS "\Klong-[^"]+' "$build"/tests/{.,programs}/CTestTestfile.cmake | sort -u)

cd "$work"
unset GIT_DIR GIT_INDEX_FILE GIT_WORK_TREE
mkdir -p .ci core/kv/deep real/node tests/{core/kv,cluster,support}
cp "$top/.ci/changed" .ci
touch .clang-tidy core/kv/deep/inner.hpp real/node/b.cpp tests/{core/kv/a,cluster/b}_test.cpp
echo '#include "core/kv/deep/inner.hpp"' >core/kv/a.hpp
echo '#include "core/kv/a.hpp"' >core/kv/a.cpp
git init -q -b main
git add .
git -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit -qm all

selects() {  # selects FILE SOURCES TESTS: checks what a change to FILE selects
  echo >>"$1"
  diff <(.ci/changed sources HEAD | paste -sd ' ') <(echo "$2")
  diff <(.ci/changed tests HEAD | paste -sd ' ') <(echo "$3")
  git checkout -q . && git clean -qf "$1"
}
all='core/kv/a.cpp real/node/b.cpp tests/cluster/b_test.cpp tests/core/kv/a_test.cpp'
selects README.md '' ''
selects core/kv/deep/inner.hpp core/kv/a.cpp 'test_core_kv ^core/kv/[^/]*_test$'
selects real/node/b.cpp real/node/b.cpp 'test_cluster ^cluster/[^/]*_test$'
selects tests/cluster/new_test.cpp tests/cluster/new_test.cpp 'test_cluster ^cluster/[^/]*_test$'
selects tests/support/new.cpp tests/support/new.cpp ''
selects .clang-tidy "$all" ''
diff <(.ci/changed sources - | paste -sd ' ') <(echo "$all")
