# Tests of Raft implementations and stores run as external programs, and of a misbehaving C++ class.
function(snowflk_program_test name)
  snowflk_test(NAME programs/${name} ${ARGN}
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh $<TARGET_FILE_DIR:snowflk>)
  set_tests_properties(programs/${name} PROPERTIES TIMEOUT 1800)
endfunction()

snowflk_program_test(misbehaving)
snowflk_program_test(exact_output)
if(NOT SNOWFLK_SANITIZE)
  add_executable(odd_class odd_class.cc)
  target_link_libraries(odd_class PRIVATE snowflk::snowflk snowflk_warnings)
  set_target_properties(odd_class PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
  snowflk_only_for_integration(odd_class)
  foreach(name commands failure_reports odd_class projects rules rules_evidence rules_fit scope
      stores waivers)
    snowflk_program_test(${name})
  endforeach()
  snowflk_program_test(etcd_reads LONG programs)
  snowflk_program_test(languages LONG programs)
  snowflk_program_test(store_mistakes LONG programs)
endif()
