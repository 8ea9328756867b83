# The simulator: one thread, one seed, virtual time, a faulty network and faulty disks.
include(${PROJECT_SOURCE_DIR}/cmake/deps.cmake)
snowflk_need_fmt()
snowflk_need_json()
file(GLOB_RECURSE sim_sources CONFIGURE_DEPENDS *.cpp)

# The thread sanitizer is for the server, and the simulator has one thread. So it gets exactly the
# options of the preset release, and ccache has its objects from that build.
if(SNOWFLK_SANITIZE STREQUAL "thread")
  get_directory_property(options COMPILE_OPTIONS)
  list(REMOVE_ITEM options ${sanitizer_options})
  set_directory_properties(PROPERTIES COMPILE_OPTIONS "${options}" COMPILE_DEFINITIONS "")
  set(CMAKE_CXX_FLAGS_RELEASE "-O2")
  set(SNOWFLK_SANITIZE "")
  include(${PROJECT_SOURCE_DIR}/cmake/cold.cmake)
endif()

# Reports are cold code. With sanitizers, which run few seeds, so are scenarios and searches.
set(cold chain/*.cpp page/*.cpp story/*.cpp timeline/*.cpp trace_file/*.cpp)
if(SNOWFLK_SANITIZE)
  list(APPEND cold scenario/*.cpp search/*.cpp swarm/*.cpp workers/*.cpp)
endif()
file(GLOB_RECURSE cold_sources CONFIGURE_DEPENDS ${cold})
list(REMOVE_ITEM sim_sources ${cold_sources})
add_library(snowflk_sim_cold OBJECT ${cold_sources})
target_compile_options(snowflk_sim_cold PRIVATE ${SNOWFLK_COLD_OPTIONS})

add_library(snowflk_sim STATIC ${sim_sources} $<TARGET_OBJECTS:snowflk_sim_cold>)
foreach(target snowflk_sim snowflk_sim_cold)
  target_link_libraries(${target} PUBLIC snowflk_core PRIVATE
    snowflk_image snowflk_warnings snowflk::dep::fmt snowflk::dep::json)
  snowflk_distrust_string_warnings(${target})
  # world.cpp is compiled alone, because a test links its own version of it (snowflk_planted).
  snowflk_join(${target} 20 ALONE world/world.cpp)
endforeach()
snowflk_precompile(snowflk_sim <fmt/format.h> <sim/world/world.hpp>)
add_library(snowflk::sim ALIAS snowflk_sim)
