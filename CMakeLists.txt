# snowflk: the replicated store (core), its two drivers (sim, real), its command (tools), its tests.
cmake_minimum_required(VERSION 3.25)
project(snowflk VERSION 0.4.0 LANGUAGES CXX)

set(SNOWFLK_SANITIZE "" CACHE STRING "Sanitizers to build with, as in -fsanitize=")
option(SNOWFLK_FUZZ "Build the fuzzer; needs clang, and fuzzer-no-link in SNOWFLK_SANITIZE" OFF)
option(SNOWFLK_CORE_ONLY "Build only core/ and the embedded store, which need no library" OFF)
option(SNOWFLK_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})

include(cmake/compiler.cmake)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
if(PROJECT_IS_TOP_LEVEL)
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
  if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE RelWithDebInfo)
  endif()
elseif(NOT SNOWFLK_TESTS)
  # Another project builds only what it links. Its warnings and ours do not stop that build.
  set_directory_properties(PROPERTIES EXCLUDE_FROM_ALL ON)
  add_compile_options(-w)
  set(CMAKE_UNITY_BUILD OFF)
endif()
# No build type defines NDEBUG, so assertions stay on in release builds.
set(CMAKE_CXX_FLAGS_RELEASE "-O2")
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -g")
# Users may link the libraries into a shared library. Calls inside them stay direct.
if(NOT CMAKE_CXX_COMPILER_TARGET MATCHES "^wasm")
  add_compile_options(-fPIC -fno-plt -fno-semantic-interposition -fvisibility-inlines-hidden)
endif()
# GCC clears small structs with "rep stos", which is slow to start: a twentieth of a simulation.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_compile_options(-mstringop-strategy=libcall)
endif()
# GCC collects its garbage less often, which saves a twentieth of its time.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options(--param=ggc-min-heapsize=1000000)
endif()

if(SNOWFLK_SANITIZE)
  set(sanitizer_options
    -fsanitize=${SNOWFLK_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer -g1)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    list(APPEND sanitizer_options -Wno-maybe-uninitialized)
  endif()
  add_compile_options(${sanitizer_options})
  add_link_options(-fsanitize=${SNOWFLK_SANITIZE})
  add_compile_definitions(_GLIBCXX_ASSERTIONS)
  # -O1 compiles these builds in three quarters of the time. The fuzzer runs for longer than it
  # compiles.
  if(NOT SNOWFLK_FUZZ)
    set(CMAKE_CXX_FLAGS_RELEASE "-O1")
  endif()
  # Clang's simple instruction selection saves a fifth of the time.
  if(NOT SNOWFLK_FUZZ AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    add_compile_options("SHELL:-mllvm -fast-isel")
  endif()
endif()

add_library(snowflk_warnings INTERFACE)
target_compile_options(snowflk_warnings INTERFACE
  -Wall -Wextra -Wpedantic -Werror -Wconversion -Wsign-conversion -Wshadow -Wold-style-cast
  -Wcast-align -Wnon-virtual-dtor -Woverloaded-virtual -Wimplicit-fallthrough -Wswitch-enum
  -Wundef)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  target_compile_options(snowflk_warnings INTERFACE
    -Wduplicated-cond -Wduplicated-branches -Wlogical-op -Wuseless-cast)
endif()
# -Wnull-dereference is for core alone: in other folders, g++ 12 warns of the standard library's own
# streams and strings. It is off with sanitizers and -O0, which change the code that it judges.
add_library(snowflk_core_warnings INTERFACE)
target_link_libraries(snowflk_core_warnings INTERFACE snowflk_warnings)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT SNOWFLK_SANITIZE
   AND NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
  target_compile_options(snowflk_core_warnings INTERFACE -Wnull-dereference)
endif()

if(SNOWFLK_TESTS)
  enable_testing()
endif()
include(cmake/deps.cmake)
if(NOT PROJECT_IS_TOP_LEVEL AND NOT SNOWFLK_CORE_ONLY)
  snowflk_find_missing(missing)
  if(missing)
    message(STATUS "snowflk: only snowflk::raft and snowflk::bitcask are defined. "
                   "snowflk::snowflk needs ${missing}.")
    set(SNOWFLK_CORE_ONLY ON)
  endif()
endif()
set(parts core real/embedded)
if(NOT SNOWFLK_CORE_ONLY)
  list(APPEND parts sim real sim/host tools tools/tidy tools/plant)
  if(SNOWFLK_TESTS)
    list(APPEND parts tools/docgen examples tests tests/bench)
  endif()
endif()
include(cmake/headers.cmake)
include(cmake/precompile.cmake)
include(cmake/join.cmake)
include(cmake/cold.cmake)
include(cmake/embed.cmake)
if(CMAKE_CXX_COMPILER_TARGET MATCHES "^wasm")
  add_subdirectory(tools/wasm)
  return()
endif()
foreach(part IN LISTS parts)
  set(on_demand)
  if(SNOWFLK_SANITIZE AND part MATCHES "^tools/")  # No test runs these programs there.
    set(on_demand EXCLUDE_FROM_ALL)
  endif()
  add_subdirectory(${part} ${on_demand})
endforeach()
include(cmake/install.cmake)
if(PROJECT_IS_TOP_LEVEL AND NOT SNOWFLK_CORE_ONLY)
  include(cmake/package.cmake)
endif()
