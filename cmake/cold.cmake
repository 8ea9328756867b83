# Cold code runs for less time than it would take to optimise it: tests, tools, reports.

set(SNOWFLK_COLD_OPTIONS $<$<CONFIG:Release>:-O1>)
if(SNOWFLK_SANITIZE AND NOT SNOWFLK_FUZZ)
  set(SNOWFLK_COLD_OPTIONS $<$<CONFIG:Release>:-O0>)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # Each check is a call, which halves the machine code.
    list(APPEND SNOWFLK_COLD_OPTIONS -fsanitize-address-outline-instrumentation)
  endif()
endif()
