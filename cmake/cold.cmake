# Lower optimisation levels for cold code (commands, reports and tests), where optimising costs more
# time than it saves.
#
# Shipped code stays at -O1, because a user's linker may pick the cold copy of one of the
# simulator's inline functions.
set(SNOWFLK_COLD_OPTIONS $<$<CONFIG:Release>:-O1>)
set(SNOWFLK_TEST_OPTIONS $<$<CONFIG:Release>:-Og>)
if(SNOWFLK_SANITIZE AND NOT SNOWFLK_FUZZ)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # Emitting ASan checks as calls halves the code size.
    set(SNOWFLK_TEST_OPTIONS $<$<CONFIG:Release>:-O0> -fsanitize-address-outline-instrumentation)
  endif()
  set(SNOWFLK_COLD_OPTIONS ${SNOWFLK_TEST_OPTIONS})
endif()
