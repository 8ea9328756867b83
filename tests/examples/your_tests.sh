#!/usr/bin/env bash
# Runs the commands in docs/build-on/TESTING.md against the installed package: the bank example
# fails, is shrunk, is fixed, and passes. The README's election safety test must then pass, and fail
# with an injected double vote.
#
# usage: your_tests.sh BUILD FAULT
#   BUILD   where snowflk was built
#   FAULT   the object file with the double vote
#
# Exit: 0 pass, 1 fail.
set -eu
build=$(readlink -f "${1:?usage: your_tests.sh BUILD FAULT}")
fault=$(readlink -f "${2:?usage: your_tests.sh BUILD FAULT}")
top=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
page=$top/docs/build-on/TESTING.md
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# shellcheck source=tests/examples/pages.sh
. "$top/tests/examples/pages.sh"

export HOME=$work  # The page finds the package in ~/snowflk.
cmake --install "$build" --prefix ~/snowflk >"$work/install.log"
mkdir "$work/bank"
cd "$work/bank"
block "$page" cpp 1 >bank.hpp
block "$page" cpp 2 >bank_test.cpp
[ -e /usr/include/catch2/catch.hpp ] || sed -i 's/catch\.hpp/catch_test_macros.hpp/' bank_test.cpp
block "$page" cmake >CMakeLists.txt
block "$page" sh >commands

red bash -eu commands
while read -r line; do says "$line"; done < <(block "$page" text)
[ "$(grep -c '"propose"' failures/*.json)" = 2 ] || fail "the scenario has not two commands"
grep '"propose"' failures/*.json
test -s failures/snowflk-Bank-seed2.min.html

sed -i 's/accounts\[t.to\] = to + t.cents;/accounts[t.to] += t.cents;/' bank.hpp
block "$page" cpp 3 >replay_test.cpp
block "$top/README.md" cpp >elections.cpp
cat >>CMakeLists.txt <<END
find_package(GTest REQUIRED)
add_executable(replay_test replay_test.cpp)
target_link_libraries(replay_test PRIVATE snowflk::snowflk GTest::gtest_main)
find_package(rapidcheck REQUIRED)
add_library(property OBJECT elections.cpp)
target_link_libraries(property PUBLIC snowflk::snowflk rapidcheck)
add_executable(elections)
add_executable(double_vote "$fault")
target_link_libraries(elections PRIVATE property)
target_link_libraries(double_vote PRIVATE property)
END
green bash -eu commands
says "All tests passed"
green build/replay_test
says "[  PASSED  ] 1 test"

export RC_PARAMS="seed=1 max_success=40"
green build/elections
says "OK, passed 40 tests"
red build/double_vote
says "your_property does not hold"
says "RC_ASSERT(leaders.emplace(node.term, node.id).first->second == node.id)"
