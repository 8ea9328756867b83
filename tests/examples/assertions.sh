#!/usr/bin/env bash
# Compiles a framework's failing assertions against the installed library. Each must fail the test
# with its expression and line, in each kind of callback, and with either order of the includes.
#
# usage: assertions.sh BUILD CALLBACKS FRAMEWORK
#   BUILD      where snowflk was built
#   CALLBACKS  the object file of assertion_callbacks.cc
#   FRAMEWORK  catch2 (this machine's), catch2_3 (conda-forge's), googletest, rapidcheck, doctest
#              or boost
#
# Exit: 0 pass, 1 fail, 77 tools/setup could not install Catch2 3.
set -eu
framework=${3:?usage: assertions.sh BUILD CALLBACKS FRAMEWORK}
build=$(readlink -f "$1")
callbacks=$(readlink -f "$2")
top=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
source=$top/tests/examples/assertions.cc
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
# shellcheck source=tests/examples/pages.sh
. "$top/tests/examples/pages.sh"

header=catch2/catch_test_macros.hpp flags=(-lCatch2Main -lCatch2) fatal=REQUIRE nonfatal=CHECK
case $framework in
  catch2)
    [ ! -e /usr/include/catch2/catch.hpp ] || header=catch2/catch.hpp flags=(-lCatch2WithMain) ;;
  catch2_3)
    conda=$top/build/catch2-3
    [ -d "$conda" ] || { echo "tools/setup needs micromamba to install Catch2 3"; exit 77; }
    flags+=(-isystem "$conda/include" -L "$conda/lib" "-Wl,-rpath,$conda/lib"
      "$conda/lib/libstdc++.so.6") ;;
  googletest)
    header=gtest/gtest.h flags=(-lgtest_main -lgtest) fatal=ASSERT_TRUE nonfatal=EXPECT_TRUE ;;
  rapidcheck) header=rapidcheck.h flags=() fatal=RC_ASSERT nonfatal= ;;
  doctest)
    header=doctest/doctest.h flags=(-DDOCTEST_CONFIG_IMPLEMENT_WITH_MAIN)
    fatal=DOCTEST_REQUIRE nonfatal=DOCTEST_CHECK ;;
  boost)
    header=boost/test/included/unit_test.hpp flags=(-DBOOST_TEST_MODULE=user)
    fatal=BOOST_REQUIRE nonfatal=BOOST_CHECK ;;
esac
green cmake --install "$build" --prefix prefix --component development
read -ra installed < <(PKG_CONFIG_PATH=prefix/lib/pkgconfig pkg-config --cflags --libs snowflk)
echo '{"format": 3, "story": "s", "nodes": 1, "script": [{"until": "leader"}, {"propose": ["add"]},
  {"propose": ["add"]}]}' >two_adds.json
export RC_PARAMS="seed=1 max_success=2" PATH=$build/bin:$PATH

compile() {
  green g++ -Wall -Wextra -Werror -Wno-dangling-else "-DFRAMEWORK=<$header>" "$@" "$source" \
    -iquote "$top" "$callbacks" "${installed[@]}" "${flags[@]}" -lrapidcheck -o user_test
}
# Standard output has the framework's own report. With RapidCheck alone, there is only the result.
run() {  # run CALLBACK ASSERTION
  CALLBACK=$1 ASSERTION=$2 ./user_test 2>result && return
  [ "$framework" != rapidcheck ] || cat result
  return 1
}
fails() {  # fails CALLBACK ASSERTION MACRO [EXPRESSION]
  echo "$1, $2:"
  red run "$1" "$2"
  local line
  line=$(grep -nF "\"$2\") $3(" "$source" | cut -d : -f 1)
  [ "$framework" = boost ] && line="($line)" || line=:$line
  says "assertions.cc$line:"
  says "${4:-value < 0}"
}
result_has() { grep -qF "$1" result || fail "the result lacks \"$1\": $(cat result)"; }
check_callbacks() {
  local callback
  for callback in watch replay check apply read draw upgrade raft_{constructor,timeout,status} \
    store_request; do
    fails "$callback" fatal $fatal
    [ -z "$nonfatal" ] || fails "$callback" nonfatal $nonfatal
  done
  [ -z "$nonfatal" ] || fails raft_destructor nonfatal $nonfatal
  for callback in always check; do green run $callback true; done
  result_has verdict=pass
  run watch crash >out || true
  result_has "crashed in your property"
  if [ -n "$nonfatal" ]; then fails always nonfatal $nonfatal; else fails always fatal $fatal; fi
}

compile
check_callbacks
# These have no adapter: their assertions fail when the worlds run again in the test's process.
[[ $framework != doctest && $framework != boost ]] || exit 0
[ "$(grep -c '"propose"' failures/*.min.json)" = 2 ] || fail "the failure of check() is not shrunk"

# always() reports once, saves the shrunk world, and prints commands that can be pasted.
[ "$(grep -c 'value < 0' out)" = 1 ] || fail "the failure is reported more than once"
result_has "your_property does not hold: after event 20"
grep -q '"operations": 1,' snowflk-failures/*/*.json || fail "the saved world is not shrunk"
[ -s "$(sed -n 's/^  xdg-open //p' result)" ] || fail "no command opens the page"
green bash -c "$(grep '^  snowflk sim run ' result)"
says "what happens"

if [ "$fatal" = REQUIRE ]; then
  fails watch negated CHECK_FALSE "7 > 0"
  says "value := 7"
  fails watch explicit FAIL_CHECK "not negative"
  fails watch throws CHECK_NOTHROW "kind.at(99)"
  fails watch returns CHECK_THROWS "kind.at(0)"
fi

if [[ $framework = catch2_3 || $framework = googletest ]]; then
  for callback in always watch check apply raft_timeout; do
    run $callback skip >out || true  # Catch2's exit status is 4 if it skips all tests.
    says "not today"
    says SKIPPED
    ! grep -E 'FAILED|verdict=|Falsifiable' out result || fail "the skip is reported as a result"
  done
fi

[ "$framework" != rapidcheck ] || exit 0
compile -DSNOWFLK_FIRST
check_callbacks
