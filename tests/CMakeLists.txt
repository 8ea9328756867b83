# The tests mirror the tree. Each directory is one program, and each source file is one entry of
# ctest, so that a failure names its file: `ctest -R core/bitcask`.
#
# A new test file needs nothing here. A new directory needs one line at the end.
include(${PROJECT_SOURCE_DIR}/cmake/deps.cmake)
snowflk_need_catch()
snowflk_need_rapidcheck()
find_package(Threads REQUIRED)  # Before glibc 2.34, threads are a separate library.

add_compile_options(${SNOWFLK_TEST_OPTIONS})

# All programs share these precompiled headers: reading Catch2's alone takes seconds.
add_library(snowflk_test_main OBJECT main.cpp support/allocations.cpp)
target_link_libraries(snowflk_test_main
  PUBLIC snowflk_core_options snowflk_warnings snowflk::dep::catch_main Threads::Threads)
snowflk_precompile(snowflk_test_main catch.hpp)

# RapidCheck inside Catch2 (tests/support/property.hpp).
add_library(snowflk_test_property STATIC EXCLUDE_FROM_ALL support/property.cpp)
target_link_libraries(snowflk_test_property
  PUBLIC snowflk_core_options snowflk::dep::catch snowflk::dep::rapidcheck
  PRIVATE snowflk_warnings)
if(SNOWFLK_SANITIZE)  # Look only for memory errors; other builds run all cases.
  target_compile_definitions(snowflk_test_property PRIVATE SNOWFLK_PART_OF_CASES=4)
endif()

# The manually scheduled Raft cluster (tests/support/raft_cluster.hpp). It links only Raft, so every
# test that uses it also shows that core/raft works without storage.
add_library(snowflk_test_raft STATIC EXCLUDE_FROM_ALL
  support/raft_cluster.cpp support/raft_walk.cpp support/figure3.cpp)
target_link_libraries(snowflk_test_raft PUBLIC snowflk_raft PRIVATE snowflk_warnings)
target_compile_options(snowflk_test_raft PRIVATE $<$<CONFIG:Release>:-O1>)

include(integration.cmake)

# snowflk_test(NAME name [WAITS] [LONG part] COMMAND word...): registers a ctest test.
#
# WAITS: the test runs real nodes and is mostly idle. Such tests start first and run one at a time,
# alongside the others, which get a lower priority so that the nodes do not time out.
# LONG: only `tools/test --long` runs it. It has the label long-<part>, which is a step of .ci/run.
function(snowflk_test)
  cmake_parse_arguments(PARSE_ARGV 0 arg WAITS "NAME;LONG" COMMAND)
  list(POP_FRONT arg_COMMAND program)
  if(TARGET ${program})
    set(program $<TARGET_FILE:${program}>)
  endif()
  set(configurations)
  set(label)
  if(arg_LONG)
    set(configurations CONFIGURATIONS long)
    set(label long-${arg_LONG})
  elseif(arg_NAME MATCHES "${integration_pattern}")
    set(configurations CONFIGURATIONS integration long)
    set(label integration)
  endif()
  if(arg_WAITS)
    add_test(NAME ${arg_NAME} ${configurations} COMMAND ${program} ${arg_COMMAND})
    set_tests_properties(${arg_NAME} PROPERTIES RESOURCE_LOCK real_nodes COST 1000)
  else()
    add_test(NAME ${arg_NAME} ${configurations} COMMAND nice -n 5 ${program} ${arg_COMMAND})
  endif()
  if(label)
    set_tests_properties(${arg_NAME} PROPERTIES LABELS ${label})
  endif()
endfunction()

# This limit ends a test that hangs. With sanitizers, a simulated run is up to ten times slower.
set(test_seconds_max 300)
if(SNOWFLK_SANITIZE)
  set(test_seconds_max 900)
endif()

# snowflk_tests(DIRECTORY [WAITS] [LINK target...] [TIMEOUT seconds] [EXCLUDE file...])
#
# Makes the program test_<directory with _> from all *.cpp under DIRECTORY, linked with LINK. The
# configuration fails if the directory has no sources, or if one of the targets does not exist.
function(snowflk_tests directory)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "TIMEOUT" "LINK;EXCLUDE")
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${directory}/*.cpp)
  if(arg_EXCLUDE)
    list(TRANSFORM arg_EXCLUDE PREPEND ${directory}/)
    snowflk_take(excluded sources ${arg_EXCLUDE})
  endif()
  if(NOT sources)
    message(FATAL_ERROR "tests/${directory} has no sources")
  endif()
  foreach(target IN LISTS arg_LINK)
    if(NOT TARGET ${target})
      message(FATAL_ERROR "tests/${directory} links ${target}, which is not a target")
    endif()
  endforeach()

  string(REPLACE "/" "_" program "test_${directory}")
  add_executable(${program} ${sources})
  # Only the tests in real/ and cluster/ have threads.
  if(SNOWFLK_SANITIZE STREQUAL "thread" AND NOT directory MATCHES "^(real|cluster)$")
    set_target_properties(${program} PROPERTIES EXCLUDE_FROM_ALL TRUE)
  endif()
  target_link_libraries(${program} PRIVATE snowflk_test_main snowflk_warnings ${arg_LINK})
  target_precompile_headers(${program} REUSE_FROM snowflk_test_main)
  snowflk_join(${program} ${program})
  snowflk_distrust_string_warnings(${program})
  # For tests that run the command or read files of the tree.
  target_compile_definitions(${program} PRIVATE
    SNOWFLK_SOURCE_DIR="${PROJECT_SOURCE_DIR}" SNOWFLK_BINARY_DIR="${PROJECT_BINARY_DIR}")

  foreach(source IN LISTS sources)
    file(READ ${source} text)
    if(NOT text MATCHES "TEST_CASE|SCENARIO|TEMPLATE_")
      continue()
    endif()
    get_filename_component(stem ${source} NAME_WE)
    if(stem IN_LIST stems)
      message(FATAL_ERROR "two files named ${stem} in tests/${directory}: rename one")
    endif()
    list(APPEND stems ${stem})
    file(RELATIVE_PATH name ${CMAKE_CURRENT_SOURCE_DIR} ${source})
    string(REGEX REPLACE "\\.cpp$" "" name ${name})
    set(command ${program} --filenames-as-tags "[#${stem}]" --order decl)
    snowflk_test(NAME ${name} ${arg_UNPARSED_ARGUMENTS} COMMAND ${command})
    set_tests_properties(${name} PROPERTIES
      TIMEOUT ${test_seconds_max} FAIL_REGULAR_EXPRESSION "No test cases matched")
    if(arg_TIMEOUT)
      set_tests_properties(${name} PROPERTIES TIMEOUT ${arg_TIMEOUT})
    endif()
    # With LONG_TESTS, these try up to fifty times the cases.
    if(text MATCHES "support/(cases|property)[.]hpp" OR directory STREQUAL "properties")
      snowflk_test(NAME ${name}/long LONG tests COMMAND ${command})
      set_tests_properties(${name}/long PROPERTIES ENVIRONMENT LONG_TESTS=1 TIMEOUT 3000)
    endif()
  endforeach()
endfunction()

foreach(module base trace wire machine kv public typed)
  snowflk_tests(core/${module} LINK snowflk_core snowflk_test_property)
endforeach()
foreach(module bitcask node)
  snowflk_tests(core/${module} LINK snowflk_image snowflk_test_property)
endforeach()
snowflk_tests(core/raft LINK snowflk_test_raft snowflk_test_property)
# Skip these with sanitizers: the swarm test covers the code, and the counts are build-independent.
if(SNOWFLK_SANITIZE)
  set(repeated EXCLUDE checkers/floors_test.cpp engine/plan/fault_rates_test.cpp)
endif()
snowflk_tests(sim LINK snowflk_sim snowflk_test_property ${repeated})
snowflk_tests(typed LINK snowflk_sim)
snowflk_tests(testing LINK snowflk_program snowflk_test_property)
snowflk_tests(paper LINK snowflk_raft snowflk_test_raft)
snowflk_tests(properties LINK snowflk_program snowflk_test_property TIMEOUT 900)
snowflk_tests(real LINK snowflk_real)
# Sanitizers lay out and fill memory deterministically, which hides the injected nondeterminism. The
# other excluded tests start the CLI hundreds of times, which takes minutes with sanitizers. Shorter
# tests cover the same code.
if(SNOWFLK_SANITIZE)
  set(not_sanitized EXCLUDE
    base/interrupt_test.cpp campaign/campaign_ledger_test.cpp campaign/campaign_test.cpp
    explore/explore_runs_test.cpp hunt/planted_hunt_test.cpp mutants/planted_mutant_test.cpp
    mutants/planted_shrink_test.cpp mutants/planted_test.cpp)
endif()
snowflk_tests(tools LINK snowflk_program
  snowflk_plant_rules snowflk_test_property TIMEOUT 900 ${not_sanitized})
add_dependencies(test_tools snowflk counter my_raft)
# Cluster tests run serially, also under ThreadSanitizer. For memory errors, the malformed-input
# tests matter most. Two tests cannot run with sanitizers, which intercept system calls and use
# extra memory and file descriptors.
if(SNOWFLK_SANITIZE)
  set(left_out failing_calls_test.cpp soak_test.cpp)
  if(SNOWFLK_SANITIZE MATCHES "address")
    list(APPEND left_out
      faults_test.cpp journal_test.cpp kept_data_test.cpp lost_disk_test.cpp stock_tools_test.cpp
      typed_test.cpp)
  endif()
endif()
snowflk_tests(cluster WAITS LINK snowflk_local_cluster snowflk_admin EXCLUDE ${left_out})
add_executable(till cluster/till.cc)
target_link_libraries(till PRIVATE snowflk::snowflk snowflk_core_options snowflk_warnings)
set_target_properties(till PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
add_dependencies(test_cluster snowflk counter locks profiles till)
snowflk_test(NAME typed/upgrades/long LONG simulations
  COMMAND till sim swarm --seeds 1..2000 --jobs 2)
if(NOT SNOWFLK_SANITIZE)
  add_library(failing_calls MODULE cluster/failing_calls.cc)
  target_link_libraries(failing_calls PRIVATE snowflk_core_options snowflk_warnings)
  add_dependencies(test_cluster failing_calls)
endif()

snowflk_test(NAME cluster/named_nodes WAITS
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cluster/named_nodes.sh $<TARGET_FILE:snowflk>)
snowflk_test(NAME cluster/open_ports WAITS
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cluster/open_ports.sh $<TARGET_FILE:snowflk>)
set_tests_properties(cluster/named_nodes cluster/open_ports PROPERTIES
  TIMEOUT 300 SKIP_RETURN_CODE 77)

if(NOT SNOWFLK_SANITIZE)
  foreach(type ext4 xfs btrfs tmpfs)
    snowflk_test(NAME cluster/file_systems/${type} WAITS
      COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cluster/file_systems.sh $<TARGET_FILE:snowflk>
        $<TARGET_FILE:test_real> ${type})
    set_tests_properties(cluster/file_systems/${type} PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77)
  endforeach()
endif()

snowflk_test(NAME cluster/operations WAITS
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cluster/operations.sh $<TARGET_FILE:snowflk>)
set_tests_properties(cluster/operations PROPERTIES TIMEOUT 600)

# Redis client libraries against a cluster. With sanitizers, real/redis covers the same code.
if(NOT SNOWFLK_SANITIZE)
  snowflk_test(NAME clients/sentinel WAITS
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/clients/sentinel.sh $<TARGET_FILE:snowflk>)
  snowflk_test(NAME clients/everyday WAITS
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/clients/everyday.sh $<TARGET_FILE:snowflk>)
  snowflk_test(NAME clients/costliest WAITS COMMAND /usr/bin/python3
    ${CMAKE_CURRENT_SOURCE_DIR}/clients/costliest.py $<TARGET_FILE:snowflk>)
  set_tests_properties(clients/costliest PROPERTIES RUN_SERIAL ON TIMEOUT 900)
  set_tests_properties(clients/sentinel clients/everyday PROPERTIES TIMEOUT 600)
endif()

# Tests the HTML report in a browser. Sanitizers would add nothing.
if(NOT SNOWFLK_SANITIZE)
  snowflk_test(NAME viewer/page WAITS
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/viewer/page.sh $<TARGET_FILE:snowflk>)
  set_tests_properties(viewer/page PROPERTIES TIMEOUT 1200 SKIP_RETURN_CODE 77)
endif()

# Every example passes random simulations, except the one with a deliberate bug.
set(example_seeds 1..200)
if(SNOWFLK_SANITIZE)
  set(example_seeds 1..20)
endif()
foreach(example counter locks my_raft profiles stock)
  snowflk_test(NAME examples/${example} COMMAND ${example} sim swarm --seeds ${example_seeds} --jobs 2)
  snowflk_test(NAME examples/${example}/long LONG simulations
    COMMAND ${example} sim swarm --seeds 1..20000 --jobs 2)
endforeach()
snowflk_test(NAME examples/answers COMMAND counter sim swarm --seeds 1..2 --quiet)
set_tests_properties(examples/answers PROPERTIES PASS_REGULAR_EXPRESSION
  "command add: answered=[1-9][0-9]* without_error=[1-9].*command get: .*Counter has no `void check")
snowflk_test(NAME examples/gallery
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/examples/gallery.sh $<TARGET_FILE:counter>)
snowflk_test(NAME examples/notes
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/examples/notes.sh $<TARGET_FILE:notes>)
snowflk_test(NAME examples/bare_raft COMMAND bare_raft)
# Out-of-tree user projects.
if(NOT SNOWFLK_SANITIZE)
  set(scripts ${CMAKE_CURRENT_SOURCE_DIR}/examples)
  snowflk_test(NAME examples/installed_parts COMMAND ${scripts}/installed_parts.sh ${PROJECT_BINARY_DIR})
  snowflk_test(NAME examples/old_compiler COMMAND ${scripts}/old_compiler.sh)
  snowflk_test(NAME examples/fetch_content COMMAND ${scripts}/fetch_content.sh)
  snowflk_test(NAME examples/fetch_content/long LONG tests
    COMMAND ${scripts}/fetch_content.sh --all)
  set_tests_properties(examples/installed_parts examples/fetch_content PROPERTIES TIMEOUT 600)
  set_tests_properties(examples/old_compiler PROPERTIES SKIP_RETURN_CODE 77)
  set_tests_properties(examples/fetch_content/long PROPERTIES TIMEOUT 3600 PROCESSORS 2)
endif()
if(NOT SNOWFLK_SANITIZE)
  snowflk_test(NAME examples/judged
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/examples/judged.sh $<TARGET_FILE_DIR:raffle>)
endif()
snowflk_test(NAME examples/raffle COMMAND raffle sim swarm --seeds 1..20)
set_tests_properties(examples/raffle PROPERTIES WORKING_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}
  PASS_REGULAR_EXPRESSION "rebuilt_state does not hold: entry")
# The compile error must name the field that cannot be serialized.
snowflk_test(NAME examples/unknown_field
  COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -fsyntax-only -I ${PROJECT_SOURCE_DIR}/core/public
    ${CMAKE_CURRENT_SOURCE_DIR}/examples/unknown_field.cc)
set_tests_properties(examples/unknown_field PROPERTIES
  PASS_REGULAR_EXPRESSION "Owner.*handle.*cannot store this field|cannot store this field.*Owner.*handle")
snowflk_test(NAME examples/base_class
  COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -fsyntax-only -I ${PROJECT_SOURCE_DIR}/core/public
    ${CMAKE_CURRENT_SOURCE_DIR}/examples/base_class.cc)
set_tests_properties(examples/base_class PROPERTIES
  PASS_REGULAR_EXPRESSION "needs a struct without base classes")
# Each mistake in the file has its own compile error.
snowflk_test(NAME examples/unusable_members COMMAND sh -c "test $(${CMAKE_CXX_COMPILER} \
  -std=c++20 -fsyntax-only -I ${PROJECT_SOURCE_DIR}/core/public \
  ${CMAKE_CURRENT_SOURCE_DIR}/examples/unusable_members.cc 2>&1 |\
  grep -c 'error: static assertion failed') = 9")
# The simulator must report a command that never returns.
if(NOT SNOWFLK_SANITIZE)
  add_executable(endless examples/endless.cc)
  target_link_libraries(endless PRIVATE snowflk::snowflk snowflk_warnings)
  snowflk_only_for_integration(endless)
  snowflk_test(NAME examples/endless COMMAND endless sim swarm --seeds 2..2 --failures none)
  set_tests_properties(examples/endless PROPERTIES TIMEOUT 120
    PASS_REGULAR_EXPRESSION "Endless has spent 10 seconds of processor time in the command: wait ")
endif()
# Each snowflk::main() of a process tests its own type.
if(NOT SNOWFLK_SANITIZE)
  add_executable(two_types examples/two_types.cc)
  target_link_libraries(two_types PRIVATE snowflk::snowflk snowflk_warnings)
  snowflk_test(NAME examples/two_types COMMAND two_types sim swarm --seeds 1..2 --failures none)
endif()
# Runs the commands of docs/build-on/YOUR_TYPE.md outside the source tree.
if(NOT SNOWFLK_SANITIZE)
  snowflk_test(NAME examples/your_type
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/examples/your_type.sh ${PROJECT_BINARY_DIR})
  set_tests_properties(examples/your_type PROPERTIES TIMEOUT 300)
endif()
# A failed assertion must fail the test, for every test framework and kind of callback.
if(NOT SNOWFLK_SANITIZE)
  add_library(assertion_callbacks OBJECT examples/assertion_callbacks.cc)
  target_link_libraries(assertion_callbacks PRIVATE
    snowflk::snowflk snowflk::dep::rapidcheck snowflk_core_options snowflk_warnings)
  snowflk_only_for_integration(assertion_callbacks)
  foreach(framework catch2 catch2_3 googletest rapidcheck doctest boost)
    snowflk_test(NAME examples/assertions/${framework} COMMAND ${scripts}/assertions.sh
      ${PROJECT_BINARY_DIR} $<TARGET_OBJECTS:assertion_callbacks> ${framework})
    set_tests_properties(examples/assertions/${framework} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
  endforeach()
endif()
# Runs the commands of docs/test/YOUR_SYSTEM.md, and tests a third-party Raft.
if(NOT SNOWFLK_SANITIZE)
  snowflk_test(NAME examples/your_raft
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/examples/your_raft.sh ${PROJECT_BINARY_DIR})
  set_tests_properties(examples/your_raft PROPERTIES TIMEOUT 600)
  add_subdirectory(libraft)
endif()
add_subdirectory(programs)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_subdirectory(servers)
endif()

# The example of docs/build-on/NODE.md runs as a program, and from a shared library.
if(NOT SNOWFLK_SANITIZE)
  add_library(three_nodes_library SHARED ${PROJECT_SOURCE_DIR}/examples/three_nodes.cpp)
  target_link_libraries(three_nodes_library PRIVATE snowflk::snowflk snowflk_warnings)
  target_link_options(three_nodes_library PRIVATE LINKER:--no-undefined)
  file(GENERATE OUTPUT no_main.cpp CONTENT "// The library has main().\n")
  add_executable(three_nodes_shared ${CMAKE_CURRENT_BINARY_DIR}/no_main.cpp)
  target_link_libraries(three_nodes_shared PRIVATE three_nodes_library)
  set_target_properties(three_nodes_library three_nodes_shared
    PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
  snowflk_test(NAME examples/three_nodes WAITS COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/examples/three_nodes.sh
    $<TARGET_FILE:three_nodes> $<TARGET_FILE:three_nodes_shared>)
  set_tests_properties(examples/three_nodes PROPERTIES TIMEOUT 120)
endif()

# Runs the decoders on the fuzz corpora. The `fuzz` preset also runs libFuzzer.
snowflk_tests(fuzz LINK snowflk_program EXCLUDE fuzz_main.cpp)
if(SNOWFLK_FUZZ)
  file(GLOB fuzz_sources CONFIGURE_DEPENDS fuzz/*.cpp)
  snowflk_take(fuzz_tests fuzz_sources fuzz/corpus_test.cpp)
  add_executable(snowflk_fuzz ${fuzz_sources})
  target_link_libraries(snowflk_fuzz PRIVATE
    snowflk_program snowflk_core_options snowflk_warnings)
  target_link_options(snowflk_fuzz PRIVATE -fsanitize=fuzzer)
endif()

snowflk_test(NAME fuzz/long LONG tests COMMAND ${PROJECT_SOURCE_DIR}/tools/fuzz)
set_tests_properties(fuzz/long PROPERTIES TIMEOUT 7200 RUN_SERIAL TRUE)

# Scenarios and random simulations must pass, and each seed must reproduce its golden digest,
# whatever the compiler and build options.
if(SNOWFLK_SANITIZE OR CMAKE_BUILD_TYPE STREQUAL "Debug")
  set(scenario_seeds 2..2)  # The digests test covers seed 1.
  set(swarm_seeds 1..50)
  set(lite_seeds 1..200)
else()
  set(scenario_seeds 1..20)
  set(swarm_seeds 1..500)
  set(lite_seeds 1..2000)
endif()
file(GLOB_RECURSE scenarios CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/scenarios/*.json)
if(NOT scenarios)
  message(FATAL_ERROR "scenarios/ has no scenario files")
endif()
foreach(scenario IN LISTS scenarios)
  file(RELATIVE_PATH name ${PROJECT_SOURCE_DIR} ${scenario})
  string(REGEX REPLACE "\\.json$" "" name ${name})
  # A saved failure reaches its bug only with its own seed. Other seeds may skip recorded steps.
  file(STRINGS ${scenario} own_seed REGEX "^  \"seed\":")
  if(own_seed)
    snowflk_test(NAME ${name}/own_seed COMMAND snowflk sim run ${scenario} --quiet)
  endif()
  snowflk_test(NAME ${name} COMMAND snowflk sim run ${scenario} --seeds ${scenario_seeds})
  snowflk_test(NAME ${name}/long LONG simulations
    COMMAND snowflk sim run ${scenario} --seeds 1..1000)
endforeach()
snowflk_test(NAME swarm COMMAND snowflk sim swarm --seeds ${swarm_seeds} --jobs 2)
# Fault coverage: every fault class must hit every protocol phase that it can. The rarest pairs
# occur about once in 15,000 seeds.
snowflk_test(NAME swarm/ledger/long LONG simulations COMMAND snowflk sim swarm --seeds 1..50000
  --jobs 2 --ledger ${PROJECT_BINARY_DIR}/ledger.json)
set_tests_properties(swarm/ledger/long PROPERTIES FAIL_REGULAR_EXPRESSION "never hit: ")
snowflk_test(NAME swarm/lite COMMAND snowflk sim swarm --mode lite --seeds ${lite_seeds} --jobs 2)
snowflk_test(NAME swarm/lite/long LONG simulations
  COMMAND snowflk sim swarm --mode lite --seeds 1..100000 --jobs 2)
snowflk_test(NAME swarm/protocol
  COMMAND snowflk sim swarm --mode protocol --seeds ${lite_seeds} --jobs 2)
snowflk_test(NAME swarm/protocol/long LONG simulations
  COMMAND snowflk sim swarm --mode protocol --seeds 1..300000 --jobs 2)
snowflk_test(NAME swarm/beyond
  COMMAND snowflk sim swarm --mode beyond --seeds ${swarm_seeds} --jobs 2)
snowflk_test(NAME swarm/beyond/long LONG simulations
  COMMAND snowflk sim swarm --mode beyond --seeds 501..20000 --jobs 2)
set_tests_properties(swarm swarm/lite swarm/protocol swarm/beyond PROPERTIES PROCESSORS 2)
# With the bounds of docs/test/EXPLORE.md.
snowflk_test(NAME explore/exhaustive/long LONG simulations
  COMMAND snowflk sim explore --exhaustive --nodes 3 --terms 2 --entries 2 --crashes 1 --drops 2
    --jobs 2 --save none)
set_tests_properties(explore/exhaustive/long PROPERTIES
  PASS_REGULAR_EXPRESSION "complete=yes violations=0" TIMEOUT 900 PROCESSORS 2)
# The sampling strategies must report no false positives.
snowflk_test(NAME explore/priorities/long LONG simulations
  COMMAND snowflk sim explore --priorities --budget-runs 20000 --jobs 2 --save none)
snowflk_test(NAME explore/forks/long LONG simulations
  COMMAND snowflk sim explore --forks --budget-runs 10000 --jobs 2 --save none)
snowflk_test(NAME explore/crash_points/long LONG simulations
  COMMAND snowflk sim explore --crash-points --seed 1 --budget-runs 2000 --jobs 2 --save none)
set_tests_properties(explore/crash_points/long PROPERTIES
  PASS_REGULAR_EXPRESSION " violations=0")  # may stop before trying all crash points
set(part)
if(SNOWFLK_SANITIZE)
  set(part --quick)
endif()
snowflk_test(NAME digests
  COMMAND ${PROJECT_SOURCE_DIR}/tools/digests --binary $<TARGET_FILE:snowflk> ${part})
set_tests_properties(digests PROPERTIES COST 500)  # It is long, so it starts early.
if(NOT SNOWFLK_SANITIZE)  # `digests` is an integration test, and a new compiler needs some check.
  snowflk_test(NAME digests/sample
    COMMAND ${PROJECT_SOURCE_DIR}/tools/digests --binary $<TARGET_FILE:snowflk> --quick)
endif()

# Dependence on uninitialised memory or addresses must be detected and located. An extra random draw
# must change nothing else. The searches must kill the mutants.
if(NOT SNOWFLK_SANITIZE)
  include(mutants/programs.cmake)
  foreach(program snowflk stock test_core_bitcask test_core_kv test_core_machine test_core_node
      test_core_raft test_core_typed test_core_wire test_sim test_typed)
    snowflk_mutate(${program})
  endforeach()
  foreach(name uninitialised_read uninitialised_timeout pointer_order static_counter extra_draw
      B27 B29 B43 B50 S01)
    snowflk_planted(${name})
  endforeach()
  # Follows docs/try/TUTORIAL.md in a copy of the tree.
  snowflk_test(NAME examples/tutorial COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/examples/tutorial.sh
    $<TARGET_FILE:snowflk> $<TARGET_FILE:snowflk_planted_B27> $<TARGET_FILE:snowflk_plant>)
  set_tests_properties(examples/tutorial PROPERTIES TIMEOUT 300)
  # Runs the commands of docs/build-on/TESTING.md and the README outside the source tree.
  snowflk_fault(double_vote)
  snowflk_test(NAME examples/your_tests COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/examples/your_tests.sh
    ${PROJECT_BINARY_DIR} $<TARGET_OBJECTS:snowflk_fault_double_vote>)
  set_tests_properties(examples/your_tests PROPERTIES TIMEOUT 600)
  snowflk_test(NAME digests/extra_draw LONG simulations
    COMMAND ${PROJECT_SOURCE_DIR}/tools/digests --binary $<TARGET_FILE:snowflk_planted_extra_draw>)
endif()

# The benches build, and one of them runs. No other test would notice if they were broken.
snowflk_test(NAME bench/core_step LONG tests COMMAND ${PROJECT_SOURCE_DIR}/tools/bench core_step)
set_tests_properties(bench/core_step PROPERTIES TIMEOUT 900 PROCESSORS 2)

# The job file for Slurm, under a real Slurm.
snowflk_test(NAME tools/slurm_campaign LONG tests
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tools/campaign/slurm_campaign.sh $<TARGET_FILE:snowflk>)
set_tests_properties(tools/slurm_campaign PROPERTIES
  TIMEOUT 900 SKIP_RETURN_CODE 77 PROCESSORS 2)

# The real TLC, if the environment names tla2tools.jar and raft.tla.
snowflk_test(NAME tools/tlc
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tools/tlc/tlc.sh $<TARGET_FILE:snowflk>)
set_tests_properties(tools/tlc PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77)

# These read the tree, so a sanitizer would see nothing new in them.
if(NOT SNOWFLK_SANITIZE)
  # The manual's tables must match the code, and its links must resolve.
  snowflk_test(NAME tools/manual
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tools/manual.sh $<TARGET_FILE:snowflk>)
  set_tests_properties(tools/manual PROPERTIES ENVIRONMENT TABLES=$<TARGET_FILE:snowflk_tables>)
  # An installation has man pages, completions that work in each shell, and a service.
  snowflk_test(NAME tools/installed
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tools/installed.sh ${PROJECT_BINARY_DIR})
  set_tests_properties(tools/installed PROPERTIES SKIP_RETURN_CODE 77)
  # tools/setup installs each program that a test starts.
  snowflk_test(NAME tools/programs COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tools/programs.sh)
  set_tests_properties(tools/programs PROPERTIES SKIP_RETURN_CODE 77)
  # snowflk_runner, the subset that tools/snowflk builds first, must behave like the full CLI.
  snowflk_test(NAME tools/start COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tools/start.sh
    $<TARGET_FILE:snowflk> $<TARGET_FILE:snowflk_runner>)
  # .ci/run chooses the right checks for a change, and has a step for each long test.
  snowflk_test(NAME tools/ci COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tools/ci.sh ${PROJECT_BINARY_DIR})
  # A mutant proves nothing if it no longer applies.
  snowflk_test(NAME mutants/check COMMAND ${PROJECT_SOURCE_DIR}/tools/mutants --check)
  foreach(name scripts/mutants_test scripts/reference_test scripts/tidy_test)
    snowflk_test(NAME ${name} COMMAND ${SNOWFLK_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}.py)
  endforeach()
  set_tests_properties(mutants/check scripts/mutants_test
    PROPERTIES ENVIRONMENT PLANT=$<TARGET_FILE:snowflk_plant>)
  file(GLOB benchmark_mutants CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/hunt_benchmark/*.mutant
    ${PROJECT_SOURCE_DIR}/tests/held_out/*.mutant)
  snowflk_test(NAME mutants/hunt_benchmark
    COMMAND $<TARGET_FILE:snowflk_plant> where ${PROJECT_SOURCE_DIR} ${benchmark_mutants})
  # Checks the source tree against the project's lint rules.
  set(tidy ${SNOWFLK_PYTHON} ${PROJECT_SOURCE_DIR}/tools/tidy)
  snowflk_test(NAME tidy/tree COMMAND ${tidy} tree ${PROJECT_SOURCE_DIR})
  if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
    snowflk_test(NAME tidy/core_symbols COMMAND ${tidy} symbols $<TARGET_FILE:snowflk_core>)
  endif()
endif()

# The longest tests start first, so that the suite does not end by waiting for a single one.
foreach(name swarm swarm/beyond swarm/lite swarm/protocol examples/your_tests examples/your_type
    tools/mutants/planted_mutant_test tools/mutants/planted_shrink_test digests properties/promises_test
    properties/figure3_properties_test tools/campaign/campaign_ledger_test tools/explore/explore_runs_test
    tools/replay/bisect_command_test tools/campaign/campaign_test sim/search/exhaustive_test
    sim/search/recorded_worlds_test)
  if(TEST ${name})
    set_tests_properties(${name} PROPERTIES COST 100)
  endif()
endforeach()
