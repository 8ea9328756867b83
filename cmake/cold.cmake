# Cold code runs for less time than it would take to optimise it: commands, reports and tests.
#
# The product stays at -O1, because a user's linker may take an inline function of the simulator
# from cold code.
set(SNOWFLK_COLD_OPTIONS $<$<CONFIG:Release>:-O1>)
set(SNOWFLK_TEST_OPTIONS $<$<CONFIG:Release>:-Og>)
if(SNOWFLK_SANITIZE AND NOT SNOWFLK_FUZZ)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # Each check is a call, which halves the machine code.
    set(SNOWFLK_TEST_OPTIONS $<$<CONFIG:Release>:-O0> -fsanitize-address-outline-instrumentation)
  endif()
  set(SNOWFLK_COLD_OPTIONS ${SNOWFLK_TEST_OPTIONS})
endif()
