# Tests of `--server`, and of the supervisor that runs the programs.
if(SNOWFLK_SANITIZE)
  return()
endif()

file(GLOB probe_sources CONFIGURE_DEPENDS probe/*.cpp)
add_library(probe_cases OBJECT ${probe_sources})
target_include_directories(probe_cases PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_options(probe_cases PRIVATE -O0)
target_link_libraries(probe_cases PRIVATE snowflk_warnings)
snowflk_join(probe_cases probe)
snowflk_only_for_integration(probe_cases)

add_executable(probe $<TARGET_OBJECTS:probe_cases>)
add_executable(static_probe $<TARGET_OBJECTS:probe_cases>)
target_link_options(static_probe PRIVATE -static)
add_executable(confine confine.cc)
foreach(program probe static_probe confine)
  target_link_libraries(${program} PRIVATE snowflk_warnings Threads::Threads)
  set_target_properties(${program} PROPERTIES
    LINKER_LANGUAGE CXX RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
  snowflk_only_for_integration(${program})
endforeach()

function(snowflk_server_test name)
  snowflk_test(NAME servers/${name} ${ARGN}
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh $<TARGET_FILE_DIR:snowflk>)
  set_tests_properties(servers/${name} PROPERTIES TIMEOUT 1800)
endfunction()

foreach(name commands conformance limits own_server power_cuts)
  snowflk_server_test(${name})
endforeach()
snowflk_server_test(mutants LONG tests)
snowflk_server_test(published LONG tests)
set_tests_properties(servers/mutants servers/published PROPERTIES TIMEOUT 14400)
