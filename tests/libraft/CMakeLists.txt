# libraft in the simulator. The tests depend on the API and bugs of version 0.15, and are skipped
# with other versions.
# tools/setup may install it after the first build. Then this pattern makes CMake look again.
file(GLOB header CONFIGURE_DEPENDS /usr/include/raft.h)
find_package(PkgConfig QUIET)
if(PkgConfig_FOUND)
  pkg_check_modules(LIBRAFT QUIET IMPORTED_TARGET raft)
endif()
if(NOT LIBRAFT_VERSION MATCHES "^0\\.15\\.")
  snowflk_test(NAME libraft COMMAND sh -c "echo 'libraft 0.15 is not installed' && exit 77")
  set_tests_properties(libraft PROPERTIES SKIP_RETURN_CODE 77)
  return()
endif()

add_executable(libraft libraft.cpp)
target_link_libraries(libraft
  PRIVATE snowflk::snowflk snowflk_core_options snowflk_warnings PkgConfig::LIBRAFT)
target_compile_options(libraft PRIVATE -O2)
set_target_properties(libraft PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
snowflk_only_for_integration(libraft)

# Two known libraft bugs cause incorrect commits. All other properties hold for these seeds.
snowflk_test(NAME libraft/swarm COMMAND libraft sim swarm --seeds 101..150 --twice 100%
  --failures none --waive commit_restriction,committed_is_stored)
snowflk_test(NAME libraft/hunt COMMAND libraft sim hunt --runs 200 --keep-going --failures none)
set_tests_properties(libraft/hunt PROPERTIES PASS_REGULAR_EXPRESSION
  "commit_restriction.*committed_is_stored;committed_is_stored.*commit_restriction")
file(GLOB findings CONFIGURE_DEPENDS *.json)
foreach(finding IN LISTS findings)
  get_filename_component(name ${finding} NAME_WE)
  snowflk_test(NAME libraft/${name} COMMAND libraft sim run ${finding})
endforeach()
