# The checker of the tree (tidy.hpp): its rules as a library, so that tests can call them, and the
# command.
file(GLOB tidy_sources CONFIGURE_DEPENDS *.cpp)
list(FILTER tidy_sources EXCLUDE REGEX "/main\\.cpp$")
add_compile_options(${SNOWFLK_COLD_OPTIONS})
add_library(snowflk_tidy_rules STATIC ${tidy_sources})
snowflk_join(snowflk_tidy_rules rules)
snowflk_distrust_string_warnings(snowflk_tidy_rules)
target_include_directories(snowflk_tidy_rules PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(snowflk_tidy_rules PRIVATE snowflk_warnings)
add_executable(snowflk_tidy main.cpp)
target_link_libraries(snowflk_tidy PRIVATE snowflk_tidy_rules snowflk_warnings)
