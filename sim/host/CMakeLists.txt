# The host library: it runs the simulator on a real machine, with processes, clocks and files.
snowflk_need_fmt()
snowflk_need_json()
snowflk_need_zlib()
add_compile_options(${SNOWFLK_COLD_OPTIONS})

# snowflk_host_run has the folders that `sim run` and `sim swarm` need.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
snowflk_take(worker_sources sources os workers)  # They are part of snowflk_sim_run.
snowflk_take(lock_sources sources supervisor/guest/locks.cpp)
snowflk_take(guest_sources sources supervisor/guest)
snowflk_take(stub_sources sources supervisor/unsupported.cpp)
snowflk_take(supervisor_sources sources supervisor)
snowflk_take(run_sources sources base run search)
add_library(snowflk_host_run OBJECT ${run_sources})
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  set(supervisor_sources ${stub_sources})
endif()
add_library(snowflk_host OBJECT ${sources} ${supervisor_sources})
snowflk_join(snowflk_host supervisor supervisor maelstrom node/json_line.cpp)
if(NOT SNOWFLK_SANITIZE)  # That is the only hot code here.
  set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/joined/supervisor.0.cxx PROPERTIES
    COMPILE_OPTIONS $<$<CONFIG:Release>:-O2>)
endif()
foreach(target snowflk_host_run snowflk_host)
  target_link_libraries(${target} PRIVATE snowflk_core_options snowflk_warnings
    snowflk::dep::fmt snowflk::dep::json snowflk::dep::zlib)
  snowflk_distrust_string_warnings(${target})
  snowflk_join(${target} ${target} EXCEPT base/build_id.cpp)
endforeach()

# The libraries that the supervisor adds to programs. They are embedded in the command, so that the
# command stays one file, and are never built with a sanitizer.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_library(snowflk_locks MODULE ${lock_sources})
  set_target_properties(snowflk_locks PROPERTIES
    INTERPROCEDURAL_OPTIMIZATION OFF SKIP_BUILD_RPATH ON)
  target_include_directories(snowflk_locks PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_options(snowflk_locks PRIVATE
    -O2 -fno-exceptions -fno-sanitize=all -U_GLIBCXX_ASSERTIONS)
  target_link_options(snowflk_locks PRIVATE -fno-sanitize=all -s LINKER:--as-needed,-z,now,-z,defs)
  target_link_libraries(snowflk_locks PRIVATE snowflk_warnings ${CMAKE_DL_LIBS})

  set(guest_script ${CMAKE_CURRENT_SOURCE_DIR}/supervisor/guest/guest.lds)
  add_library(snowflk_guest MODULE ${guest_sources})
  set_target_properties(snowflk_guest PROPERTIES
    INTERPROCEDURAL_OPTIMIZATION OFF SKIP_BUILD_RPATH ON LINK_DEPENDS ${guest_script})
  target_include_directories(snowflk_guest PRIVATE ${PROJECT_SOURCE_DIR})
  # It must not inherit the options for fast builds, with which the compiler emits calls to memset.
  set_property(TARGET snowflk_guest PROPERTY COMPILE_OPTIONS
    -O2 -fno-exceptions -fno-sanitize=all -fno-stack-protector -U_GLIBCXX_ASSERTIONS)
  target_link_options(snowflk_guest PRIVATE -fno-sanitize=all -nostdlib -s
    LINKER:-T,${guest_script},--hash-style=both,--build-id=none,-soname,snowflk-guest.so,-z,defs)
  target_link_libraries(snowflk_guest PRIVATE snowflk_warnings)
endif()
snowflk_embed_library(snowflk_host guest_library snowflk_guest)
snowflk_embed_library(snowflk_host lock_library snowflk_locks)

# The name of this build. Each build asks git again, because the commit may have changed since the
# configuration.
set(SNOWFLK_BUILD_ID "" CACHE STRING "Names the build; empty: the version and git's commit")
set(build_id_file ${CMAKE_CURRENT_BINARY_DIR}/generated/build_id_text.hpp)
add_custom_target(snowflk_build_id BYPRODUCTS ${build_id_file}
  COMMAND ${CMAKE_COMMAND} -D OUTPUT=${build_id_file} -D VERSION=${PROJECT_VERSION}
    -D SOURCE=${PROJECT_SOURCE_DIR} -D ID=${SNOWFLK_BUILD_ID}
    -P ${PROJECT_SOURCE_DIR}/cmake/build_id.cmake
  VERBATIM)
set_source_files_properties(base/build_id.cpp PROPERTIES
  OBJECT_DEPENDS ${build_id_file} COMPILE_OPTIONS "-include;${build_id_file}")
add_dependencies(snowflk_host_run snowflk_build_id)

# `sim list` shows the topics in this order.
set(folder ${PROJECT_SOURCE_DIR}/scenarios)
set(scenarios)
foreach(topic election replication reads leases sessions keys snapshot members storage controls
    swarm)
  file(GLOB files CONFIGURE_DEPENDS RELATIVE ${folder} ${folder}/${topic}/*.json)
  list(APPEND scenarios ${files})
endforeach()
snowflk_embed(snowflk_host_run bundled_scenarios ${folder} ${scenarios})
snowflk_embed(snowflk_host_run viewer_page ${PROJECT_SOURCE_DIR}/tools/viewer/page.html)
snowflk_embed(snowflk_host shipped_corpus ${PROJECT_SOURCE_DIR}/sim/search/hunt/shipped.corpus)
