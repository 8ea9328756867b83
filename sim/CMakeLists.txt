# The simulator: one thread, one seed, virtual time, a faulty network and faulty disks.
include(${PROJECT_SOURCE_DIR}/cmake/deps.cmake)
snowflk_need_fmt()
snowflk_need_json()
file(GLOB_RECURSE sim_sources CONFIGURE_DEPENDS *.cpp)
snowflk_take(host_sources sim_sources host)  # host/CMakeLists.txt builds these.
if(NOT CMAKE_CXX_COMPILER_TARGET MATCHES "^wasm")  # WebAssembly has no processes.
  snowflk_take(worker_sources host_sources host/os host/workers)  # for base/workers.hpp
endif()

# The thread sanitizer is for the server, and the simulator has one thread. So it gets exactly the
# options of the preset release, and ccache has its objects from that build.
if(SNOWFLK_SANITIZE STREQUAL "thread")
  get_directory_property(options COMPILE_OPTIONS)
  list(REMOVE_ITEM options ${sanitizer_options})
  set_directory_properties(PROPERTIES COMPILE_OPTIONS "${options}" COMPILE_DEFINITIONS "")
  set(CMAKE_CXX_FLAGS_RELEASE "-O2")
  set(SNOWFLK_SANITIZE "")
  include(${PROJECT_SOURCE_DIR}/cmake/cold.cmake)
elseif(SNOWFLK_SANITIZE)  # These builds run few seeds.
  set(cold_with_sanitizers COLD)
endif()

# snowflk_sim_run has what `sim run` needs. That is all but the searches, --maelstrom, --server and
# what reads past runs.
snowflk_take(other_sources sim_sources search report/play report/timeline report/chain/read
  report/page/history base/text/exact_json.cpp checkers/history/read scenario/file/schema
  workload/swarm/chosen_world.cpp workload/maelstrom systems/maelstrom systems/server)
add_library(snowflk_sim_run OBJECT ${sim_sources} ${worker_sources})
add_library(snowflk_sim STATIC $<TARGET_OBJECTS:snowflk_sim_run> ${other_sources})
foreach(target snowflk_sim snowflk_sim_run)
  target_link_libraries(${target} PUBLIC snowflk_core PRIVATE
    snowflk_image snowflk_warnings snowflk::dep::fmt snowflk::dep::json)
  snowflk_distrust_string_warnings(${target})
endforeach()

# world.cpp is compiled alone, because tests link their own versions of it (snowflk_planted).
set(cold report workload/swarm scenario/file scenario/syntax scenario/verbs systems/full/verbs)
snowflk_join(snowflk_sim_run checks checkers scenario systems/raft systems/core_raft
  systems/full/check systems/full/converge systems/full/probes EXCEPT ${cold})
snowflk_join(snowflk_sim_run world EXCEPT ${cold} engine/world/world.cpp)
snowflk_join(snowflk_sim_run texts COLD ${cold})
snowflk_join(snowflk_sim hunt ${cold_with_sanitizers} search/hunt systems/maelstrom)
snowflk_join(snowflk_sim workloads ${cold_with_sanitizers} workload/maelstrom)
snowflk_join(snowflk_sim server COLD systems/server)
snowflk_join(snowflk_sim searches ${cold_with_sanitizers} search checkers base)
snowflk_join(snowflk_sim readers COLD)
