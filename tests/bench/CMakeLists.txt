# The benches. Only tools/bench builds and runs them.
include(${PROJECT_SOURCE_DIR}/cmake/deps.cmake)
snowflk_want_msgpack()
if(NOT TARGET snowflk::dep::msgpack)
  return()
endif()

file(GLOB bench_sources CONFIGURE_DEPENDS *.cpp)
# Optional baselines (tools/setup bench): libraft for the simulator, the others for storage.
find_library(SNOWFLK_PEER_RAFT raft)
if(SNOWFLK_PEER_RAFT)
  list(FILTER bench_sources EXCLUDE REGEX absent_peer)
else()
  list(FILTER bench_sources EXCLUDE REGEX libraft_peer)
endif()
add_executable(snowflk_bench EXCLUDE_FROM_ALL ${bench_sources} ../support/allocations.cpp)
target_link_libraries(snowflk_bench PRIVATE
  snowflk_sim snowflk_local_cluster snowflk_warnings snowflk::dep::fmt snowflk::dep::msgpack)
foreach(peer raft leveldb rocksdb lmdb)
  string(TOUPPER ${peer} name)
  find_library(SNOWFLK_PEER_${name} ${peer})
  if(SNOWFLK_PEER_${name})
    target_link_libraries(snowflk_bench PRIVATE ${SNOWFLK_PEER_${name}})
    target_compile_definitions(snowflk_bench PRIVATE SNOWFLK_HAS_${name})
  endif()
endforeach()
add_dependencies(snowflk_bench snowflk)
target_compile_definitions(snowflk_bench PRIVATE
  SNOWFLK_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  SNOWFLK_COMMAND="$<TARGET_FILE:snowflk>")
target_compile_options(snowflk_bench PRIVATE -Wno-mismatched-new-delete)

# The etcd load generator used by server.sh.
find_library(SNOWFLK_PEER_NGHTTP2 nghttp2)
if(SNOWFLK_PEER_NGHTTP2)
  add_executable(etcd_load EXCLUDE_FROM_ALL etcd_load.cc)
  target_link_libraries(etcd_load PRIVATE
    snowflk_core_options snowflk_warnings snowflk::dep::fmt ${SNOWFLK_PEER_NGHTTP2})
endif()
