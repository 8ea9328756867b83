# The simulator: one thread, one seed, virtual time, a faulty network and faulty disks.
include(${PROJECT_SOURCE_DIR}/cmake/deps.cmake)
snowflk_need_fmt()
snowflk_need_json()
file(GLOB_RECURSE sim_sources CONFIGURE_DEPENDS *.cpp)

# The thread sanitizer is for the server. The simulator has one thread, and compiles faster without.
if(SNOWFLK_SANITIZE STREQUAL "thread")
  add_compile_options(-O0 -fno-sanitize=thread)
endif()

add_library(snowflk_sim STATIC ${sim_sources})
target_link_libraries(snowflk_sim PUBLIC snowflk_core PRIVATE
  snowflk_image snowflk_warnings snowflk::dep::fmt snowflk::dep::json)
snowflk_distrust_string_warnings(snowflk_sim)
snowflk_precompile(snowflk_sim <fmt/format.h> <sim/base/history.hpp> <core/node/api/boundary.hpp>)
# world.cpp is compiled alone, because a test links its own version of it (snowflk_planted).
snowflk_join(snowflk_sim 8 ALONE world/world.cpp)
add_library(snowflk::sim ALIAS snowflk_sim)
