# The `snowflk` command. cli/base/commands.hpp declares its subcommands.
include(${PROJECT_SOURCE_DIR}/cmake/deps.cmake)
snowflk_need_cli11()
snowflk_need_fmt()
snowflk_need_json()
snowflk_need_zlib()

# snowflk_cli_run has the folders that `sim run` and `sim swarm` need.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS cli/*.cpp)
snowflk_take(program_sources sources cli/main.cpp cli/runner_main.cpp cli/fmt_library.cpp)
snowflk_take(run_sources sources cli/base cli/run)
add_library(snowflk_cli_run OBJECT ${run_sources})
add_library(snowflk_cli OBJECT ${sources})
foreach(target snowflk_cli_run snowflk_cli)
  target_link_libraries(${target} PRIVATE snowflk_core_options snowflk_warnings
    snowflk::dep::cli11 snowflk::dep::fmt snowflk::dep::json)
  snowflk_distrust_string_warnings(${target})
  target_compile_options(${target} PRIVATE ${SNOWFLK_COLD_OPTIONS})
endforeach()
snowflk_join(snowflk_cli_run run_commands)
snowflk_join(snowflk_cli server_commands cli/data cli/demo cli/server)
snowflk_join(snowflk_cli other_commands)

snowflk_embed(snowflk_cli tlc_module tlc/snowflk_trace.tla)
snowflk_embed(snowflk_cli tlc_settings tlc/snowflk_trace.cfg)
snowflk_embed(snowflk_cli project_files ${PROJECT_SOURCE_DIR}/examples/new
  python/README.md python/my_raft.py python/snowflk_node.py solved/my_raft.py
  server/README.md server/history.py server/server.py server/workload.py
  go/README.md go/go.mod go/my_raft.go go/snowflk_node.go
  rust/README.md rust/Cargo.toml rust/src/main.rs rust/src/snowflk_node.rs
  store/python/README.md store/python/my_store.py store/python/snowflk_store.py
  store/solved/quorum_register.py store/solved/paxos.py store/solved/primary_backup.py
  store/solved/quorum_register.json store/solved/paxos.json store/solved/primary_backup.json
  store/go/README.md store/go/go.mod store/go/my_store.go store/go/snowflk_store.go
  store/rust/README.md store/rust/Cargo.toml store/rust/src/main.rs
  store/rust/src/snowflk_store.rs
  rpc-raft/go/go.mod rpc-raft/go/main.go rpc-raft/go/labrpc/call.go rpc-raft/go/harness/disk.go
  rpc-raft/go/harness/gob.go rpc-raft/go/harness/network.go rpc-raft/go/harness/service.go
  rpc-raft/from/README.md rpc-raft/from/assemble/main.go rpc-raft/from/assemble/solution.go
  rpc-raft/plain/README.md rpc-raft/plain/labgob/labgob.go rpc-raft/plain/labrpc/labrpc.go
  rpc-raft/plain/raft/persister.go rpc-raft/plain/raftapi/raftapi.go
  rpc-raft/plain/tester1/persister.go rpc-raft/plain/tester1/tester.go)

# The layers, from the bottom up. `--ledger` lists the coverage points in the order of the objects.
set(run_objects raft_objects core image sim_run host_run cli_run)
set(all_objects raft_objects core image embedded sim_run real local_cluster sim
  admin host_run host cli_run cli)
foreach(objects run_objects all_objects)
  list(TRANSFORM ${objects} REPLACE ".+" "$<TARGET_OBJECTS:snowflk_\\0>")
endforeach()

# The whole CLI as a library, for programs that replicate their own type (snowflk/replicated.hpp).
snowflk_need_yaml()
find_package(Threads REQUIRED)
add_library(snowflk_program STATIC ${all_objects})
set_target_properties(snowflk_program PROPERTIES OUTPUT_NAME snowflk LINKER_LANGUAGE CXX)
target_compile_features(snowflk_program PUBLIC cxx_std_20)
target_include_directories(snowflk_program SYSTEM INTERFACE ${PROJECT_SOURCE_DIR}/core/public)
target_link_libraries(snowflk_program
  PRIVATE snowflk::dep::fmt snowflk::dep::openssl snowflk::dep::yaml snowflk::dep::zlib
    Threads::Threads)
add_library(snowflk::snowflk ALIAS snowflk_program)

add_executable(snowflk cli/main.cpp ${all_objects})
target_link_libraries(snowflk PRIVATE snowflk_program snowflk_core_options snowflk_warnings)
# Binding the symbols of shared C++ libraries dominates startup time, so link them statically if all
# of them are available that way.
include(CheckLinkerFlag)
check_linker_flag(CXX -static-libstdc++ SNOWFLK_HAS_STATIC_LIBSTDCXX)
if(SNOWFLK_HAS_STATIC_LIBSTDCXX AND SNOWFLK_YAML_ARCHIVE
   AND SNOWFLK_FMT_VERSION MATCHES "^(9|12)[.]" AND NOT SNOWFLK_SANITIZE)
  target_sources(snowflk PRIVATE cli/fmt_library.cpp)
  target_link_libraries(snowflk PRIVATE snowflk::dep::fmt)
  snowflk_distrust_string_warnings(snowflk)
  target_link_options(snowflk PRIVATE -static-libstdc++ -static-libgcc LINKER:--as-needed)
  # These flags reduce page faults at startup. They need a C library that supports DT_RELR.
  set(compact LINKER:--gc-sections,-z,pack-relative-relocs)
  check_linker_flag(CXX ${compact} SNOWFLK_CAN_PACK_RELOCATIONS)
  include(CheckCXXSymbolExists)
  check_cxx_symbol_exists(DT_RELR elf.h SNOWFLK_CAN_LOAD_PACKED_RELOCATIONS)
  if(SNOWFLK_CAN_PACK_RELOCATIONS AND SNOWFLK_CAN_LOAD_PACKED_RELOCATIONS)
    target_link_options(snowflk PRIVATE ${compact})
  endif()
endif()

add_executable(snowflk_runner cli/runner_main.cpp ${run_objects})
target_link_libraries(snowflk_runner PRIVATE
  snowflk_core_options snowflk_warnings snowflk::dep::fmt snowflk::dep::zlib Threads::Threads)
set_target_properties(snowflk snowflk_runner
  PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
