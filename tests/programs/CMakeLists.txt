# Rafts and stores that are programs, and a class that misbehaves as they can.
function(snowflk_program_test name)
  snowflk_test(NAME programs/${name} ${ARGN}
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh $<TARGET_FILE_DIR:snowflk>)
  set_tests_properties(programs/${name} PROPERTIES TIMEOUT 1800)
endfunction()

snowflk_program_test(misbehaving)
if(NOT SNOWFLK_SANITIZE)
  add_executable(odd_class odd_class.cc)
  target_link_libraries(odd_class PRIVATE snowflk::snowflk snowflk_warnings)
  set_target_properties(odd_class PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
  foreach(name commands odd_class projects scope stores waivers)
    snowflk_program_test(${name})
  endforeach()
  snowflk_program_test(etcd_reads LONG programs)
  snowflk_program_test(languages LONG programs)
  snowflk_program_test(store_mistakes LONG programs)
endif()
