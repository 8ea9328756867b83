# The simulator: one thread, one seed, virtual time, a faulty network and faulty disks.
include(${PROJECT_SOURCE_DIR}/cmake/deps.cmake)
snowflk_need_fmt()
snowflk_need_json()
file(GLOB_RECURSE sim_sources CONFIGURE_DEPENDS *.cpp)

# The thread sanitizer is for the server. The simulator has one thread, and compiles faster without.
if(SNOWFLK_SANITIZE STREQUAL "thread")
  add_compile_options(-O0 -fno-sanitize=thread)
endif()

# What tells of a run is not hot, so it is compiled with -O1.
file(GLOB report_sources CONFIGURE_DEPENDS
  chain/*.cpp page/*.cpp story/*.cpp timeline/*.cpp trace_file/*.cpp)
list(REMOVE_ITEM sim_sources ${report_sources})
add_library(snowflk_sim_reports OBJECT ${report_sources})
if(NOT SNOWFLK_SANITIZE)
  target_compile_options(snowflk_sim_reports PRIVATE $<$<CONFIG:Release>:-O1>)
endif()

add_library(snowflk_sim STATIC ${sim_sources} $<TARGET_OBJECTS:snowflk_sim_reports>)
foreach(target snowflk_sim snowflk_sim_reports)
  target_link_libraries(${target} PUBLIC snowflk_core PRIVATE
    snowflk_image snowflk_warnings snowflk::dep::fmt snowflk::dep::json)
  snowflk_distrust_string_warnings(${target})
  # world.cpp is compiled alone, because a test links its own version of it (snowflk_planted).
  snowflk_join(${target} 20 ALONE world/world.cpp)
endforeach()
snowflk_precompile(snowflk_sim <fmt/format.h> <sim/world/world.hpp>)
add_library(snowflk::sim ALIAS snowflk_sim)
