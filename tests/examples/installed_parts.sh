#!/usr/bin/env bash
# Installs snowflk, and builds programs with each of its libraries: by CMake and by pkg-config.
#
# usage: installed_parts.sh BUILD
#   BUILD   where snowflk was built
#
# Exit: 0 pass, 1 fail.
set -eu
build=$(readlink -f "${1:?usage: installed_parts.sh BUILD}")
top=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
work=$(mktemp -d)
trap '[ $? = 0 ] || tail -n 40 "$work/log" >&2; rm -rf "$work"' EXIT
cd "$work"
exec >log
cmake --install "$build" --prefix prefix
[ "$(ls prefix/include)" = snowflk ]

# The user's headers and targets clash with our names.
mkdir -p user/core/base
echo '#error "this is a header of the user"' >user/core/base/types.hpp
cp "$top"/examples/{bare_raft,notes}.cpp "$top/tests/examples/all_parts.cc" user
cat >user/CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 3.25)
project(user CXX)
foreach(name fmt yaml-cpp z)
  add_library(${name} INTERFACE)
endforeach()
include_directories(.)
find_package(snowflk 0.1 REQUIRED COMPONENTS raft bitcask)
add_executable(bare_raft bare_raft.cpp)
target_link_libraries(bare_raft PRIVATE snowflk::raft)
add_executable(notes notes.cpp)
target_link_libraries(notes PRIVATE snowflk::bitcask)
add_executable(all_parts all_parts.cc)
target_link_libraries(all_parts PRIVATE snowflk::bitcask snowflk::raft snowflk::snowflk)
END
cmake -S user -B built -G Ninja -DCMAKE_PREFIX_PATH="$work/prefix" \
  -DCMAKE_DISABLE_FIND_PACKAGE_{fmt,yaml-cpp,ZLIB,spdlog}=ON --no-warn-unused-cli
cmake --build built
built/bare_raft
[ "$(built/notes milk two)" = "milk: two" ]
built/all_parts version

# The raft and bitcask libraries have no dependencies, with either CMake or pkg-config.
export PKG_CONFIG_PATH=$work/prefix/lib/pkgconfig
links=$(ninja -C built -t commands bare_raft notes; pkg-config --libs snowflk-{raft,bitcask})
if grep -E 'fmt|yaml|spdlog|-lz|libz' <<<"${links//$work/}" >&2; then exit 1; fi
for pair in bare_raft:raft notes:bitcask; do
  read -ra flags < <(pkg-config --libs "snowflk-${pair#*:}")
  g++ "built/CMakeFiles/${pair%:*}.dir/${pair%:*}.cpp.o" "${flags[@]}" -o linked
  ./linked
done
for name in snowflk snowflk-raft snowflk-bitcask; do
  [[ $(pkg-config --cflags $name) = *-std=c++20* ]]
done
read -ra flags < <(pkg-config --cflags snowflk-raft)
g++ "${flags[@]}" -fsyntax-only user/bare_raft.cpp
