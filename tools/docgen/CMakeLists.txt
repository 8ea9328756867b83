# Prints compiled tables for tools/reference. It is not installed.
add_executable(snowflk_tables tables.cpp)
target_link_libraries(snowflk_tables PRIVATE snowflk_real snowflk_warnings)
target_compile_options(snowflk_tables PRIVATE ${SNOWFLK_COLD_OPTIONS})
