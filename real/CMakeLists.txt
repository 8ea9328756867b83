# The server's driver: a thin layer of threads, sockets and files around the core.
include(${PROJECT_SOURCE_DIR}/cmake/deps.cmake)
snowflk_need_fmt()
snowflk_need_json()
snowflk_need_openssl()
snowflk_need_spdlog()
snowflk_need_yaml()
find_package(Threads REQUIRED)

if(SNOWFLK_SANITIZE)
  add_compile_options(${SNOWFLK_COLD_OPTIONS})
endif()

# These belong to snowflk_local_cluster: a server does not need them.
file(GLOB cluster_sources CONFIGURE_DEPENDS client/*.cpp node/*.cpp os/process.cpp)
file(GLOB_RECURSE real_sources CONFIGURE_DEPENDS *.cpp)
list(REMOVE_ITEM real_sources ${embedded_sources})  # embedded/CMakeLists.txt
list(REMOVE_ITEM real_sources ${cluster_sources})
snowflk_take(admin_sources real_sources admin)
add_library(snowflk_real STATIC ${real_sources})
target_link_libraries(snowflk_real
  PUBLIC snowflk_core
  PRIVATE snowflk_warnings snowflk::dep::json snowflk::dep::openssl snowflk::dep::spdlog
    snowflk::dep::yaml Threads::Threads)
target_compile_definitions(snowflk_real PRIVATE SNOWFLK_VERSION="${PROJECT_VERSION}")
target_link_libraries(snowflk_real PRIVATE snowflk_embedded)
snowflk_distrust_string_warnings(snowflk_real)
snowflk_join(snowflk_real server EXCEPT config os/log_writer.cpp os/log.cpp)
snowflk_join(snowflk_real settings COLD)

# Clients, a node in a user's process, and a cluster of processes on this machine.
add_library(snowflk_local_cluster STATIC EXCLUDE_FROM_ALL ${cluster_sources})
target_link_libraries(snowflk_local_cluster PUBLIC snowflk_real
  PRIVATE snowflk_warnings snowflk::dep::fmt Threads::Threads)
snowflk_distrust_string_warnings(snowflk_local_cluster)
# g++ rejects a member whose type is in an anonymous namespace when a unity build includes the file.
snowflk_join(snowflk_local_cluster clients EXCEPT client/typed_client.cpp)

# Backup, restore and inspection of data directories.
add_library(snowflk_admin STATIC EXCLUDE_FROM_ALL ${admin_sources})
target_link_libraries(snowflk_admin PUBLIC snowflk_real
  PRIVATE snowflk_warnings snowflk::dep::fmt snowflk::dep::json)
snowflk_distrust_string_warnings(snowflk_admin)
snowflk_join(snowflk_admin admin COLD)
