#!/usr/bin/env bash
# Builds and runs a project that gets snowflk by FetchContent, from a git repository of this tree.
# Neither project may disturb the other.
#
# usage: fetch_content.sh [--all]
#   --all   also link snowflk::bitcask and snowflk::snowflk, which takes minutes [snowflk::raft]
#
# Exit: 0 pass, 1 fail.
set -eu
all=${1:+ON}
top=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
work=$(mktemp -d)
trap '[ $? = 0 ] || tail -n 40 "$work/log" >&2; rm -rf "$work"' EXIT
cd "$work"
exec 3>&1 >log

# The repository has the tree as it is now, committed or not.
unset GIT_DIR GIT_INDEX_FILE GIT_WORK_TREE CMAKE_BUILD_TYPE
git init -q -b main snowflk
(cd "$top" && git --git-dir "$work/snowflk/.git" --work-tree . add \
  CMakeLists.txt cmake core examples real scenarios sim tools tests/CMakeLists.txt)
git -C snowflk -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit -qm all

# The user's headers and targets clash with our names, and its warning flags fire on our sources.
mkdir -p user/core/base
echo '#error "this is a header of the user"' >user/core/base/types.hpp
cp "$top"/examples/{bare_raft,notes}.cpp "$top/tests/examples/all_parts.cc" user
cat >user/CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 3.25)
project(user CXX)
set(CMAKE_CXX_STANDARD 17)
enable_testing()
add_compile_options(-Werror -Wfloat-equal -Wswitch-default)
add_library(fmt INTERFACE)
include(FetchContent)
FetchContent_Declare(snowflk GIT_REPOSITORY ${URL} GIT_TAG main)
FetchContent_MakeAvailable(snowflk)
add_library(fmt::fmt ALIAS fmt)
add_library(yaml-cpp INTERFACE)
include_directories(.)

add_executable(bare_raft bare_raft.cpp)
target_link_libraries(bare_raft PRIVATE snowflk::raft)
add_executable(notes EXCLUDE_FROM_ALL notes.cpp)
target_link_libraries(notes PRIVATE snowflk::bitcask)
if(WITH_PROGRAM)
  add_executable(all_parts EXCLUDE_FROM_ALL all_parts.cc)
  target_link_libraries(all_parts PRIVATE snowflk::raft snowflk::snowflk)
endif()
END
configure() { cmake -S user -B built -G Ninja -DURL="file://$work/snowflk" "$@"; }

# snowflk::raft and snowflk::bitcask must be available without third-party libraries.
said=$(configure -DCMAKE_DISABLE_FIND_PACKAGE_{fmt,yaml-cpp,ZLIB,spdlog}=ON)
[[ $said = *'snowflk::snowflk needs fmt (on Debian: libfmt-dev), spdlog'* ]]
configure -DCMAKE_DISABLE_FIND_PACKAGE_{fmt,yaml-cpp,ZLIB,spdlog}=OFF -DWITH_PROGRAM=ON
cmake --build built --parallel 2
built/bare_raft >&3

# The user's program has only its own flags, and the standard that the headers need.
flags=$(ninja -C built -t commands bare_raft | grep -- '-c .*bare_raft.cpp' |
  grep -oE ' -(W|w|O|f|m|g|D|std)\S*' | tr -d '\n')
[ "$flags" = ' -Werror -Wfloat-equal -Wswitch-default -std=gnu++20' ]
grep -qx 'CMAKE_BUILD_TYPE:STRING=' built/CMakeCache.txt
[ ! -e built/compile_commands.json ]
[[ $(ctest --test-dir built -N) = *'Total Tests: 0'* ]]
[ "$(find built -name '*.a' -printf %f)" = libsnowflk_raft.a ]
cmake --install built --prefix prefix
[ ! -e prefix ]

[ -n "$all" ] || exit 0
cmake --build built --parallel 2 --target notes all_parts
[ "$(built/notes milk two)" = "milk: two" ]
built/all_parts sim swarm --seeds 1..2 >&3
