#!/usr/bin/env bash
# Checks that .ci/run has no gaps: a change selects the affected sources and tests, every long test
# belongs to a scheduled step, and no skipped test or failed set-up goes unnoticed.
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
diff <(echo "$long") <(grep -oP '^ +- \K[a-z-]+$' "$top/.github/workflows/long.yml")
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
commit() {  # commit HOURS: commits that long after some date
  GIT_COMMITTER_DATE="$((1700000000 + $1 * 3600)) +0000" git -c user.name=test \
    -c user.email=test@localhost -c commit.gpgsign=false commit -q --allow-empty -m "hour $1"
}
commit 0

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

# The commit to compare with is never HEAD.
base_is() { [ "$(.ci/changed base)" = "$(git rev-parse "$1")" ]; }
[ "$(.ci/changed base)" = - ]
commit 20 && commit 40 && commit 50
base_is HEAD~2
git checkout -q -b topic && commit 100 && commit 200
base_is main
git checkout -q main && git update-ref refs/remotes/origin/main HEAD~1
base_is origin/main

# The real scripts, with a project of one test that passes and one that is skipped.
mkdir -p tools build/release tests/real/server
cp "$top/.ci/run" .ci
cp "$top"/tools/{test,count_tests.awk} tools
ln -s /bin/true tools/build
ln -s /bin/true tools/setup
echo '{"version": 6, "configurePresets": [{"name": "release", "binaryDir": "build/release"}],
  "testPresets": [{"name": "release", "configurePreset": "release"}]}' >CMakePresets.json
ci_with_skipped() {  # ci_with_skipped TEST
  echo "add_test(runs true)
    add_test($1 sh -c [[echo no such program; exit 77]])
    set_tests_properties($1 PROPERTIES SKIP_RETURN_CODE 77)
    set_tests_properties(runs $1 PROPERTIES LABELS integration)" >build/release/CTestTestfile.cmake
  .ci/run integration >printed
}
ci_with_skipped tools/tlc
grep -qx '1 passed, 0 failed, 1 skipped' printed
if ci_with_skipped other; then exit 1; fi
grep -qx 'skipped other: no such program' printed
grep -qx 'other must not be skipped' printed
ln -sf /bin/false tools/setup
if ci_with_skipped tools/tlc; then exit 1; fi
