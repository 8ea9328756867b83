# The `snowflk` command. cli/base/commands.hpp declares its subcommands.
include(${PROJECT_SOURCE_DIR}/cmake/deps.cmake)
snowflk_need_cli11()
snowflk_need_fmt()
snowflk_need_json()
snowflk_need_zlib()

file(GLOB_RECURSE command_sources CONFIGURE_DEPENDS cli/*.cpp)

# The name of this build. Each build asks git again, because the commit may have changed since the
# configuration.
set(SNOWFLK_BUILD_ID "" CACHE STRING "Names the build; empty: the version and git's commit")
set(build_id_file ${CMAKE_CURRENT_BINARY_DIR}/generated/build_id_text.hpp)
add_custom_target(snowflk_build_id BYPRODUCTS ${build_id_file}
  COMMAND ${CMAKE_COMMAND} -D OUTPUT=${build_id_file} -D VERSION=${PROJECT_VERSION}
    -D SOURCE=${PROJECT_SOURCE_DIR} -D ID=${SNOWFLK_BUILD_ID}
    -P ${PROJECT_SOURCE_DIR}/cmake/build_id.cmake
  VERBATIM)
set_source_files_properties(cli/base/build_id.cpp PROPERTIES
  OBJECT_DEPENDS ${build_id_file} COMPILE_OPTIONS "-include;${build_id_file}")

# `sim tlc` writes the files of tools/tlc for TLC, wherever the command is installed.
set(tlc_source ${CMAKE_CURRENT_BINARY_DIR}/generated/tlc_module.cpp)
set(tlc_text "#include \"tools/cli/tlc/tlc_module.hpp\"\nnamespace snowflk::tools {\n")
foreach(pair tlc_module:snowflk_trace.tla tlc_settings:snowflk_trace.cfg)
  string(REPLACE ":" ";" pair ${pair})
  list(GET pair 0 function)
  list(GET pair 1 name)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS tlc/${name})
  file(READ tlc/${name} text)
  string(APPEND tlc_text "std::string_view ${function}() { return R\"tla(${text})tla\"; }\n")
endforeach()
file(GENERATE OUTPUT ${tlc_source} CONTENT "${tlc_text}}  // namespace snowflk::tools\n")

# `--page` writes the page of tools/viewer, which is built with node and kept as one file.
set(viewer_source ${CMAKE_CURRENT_BINARY_DIR}/generated/viewer_page.cpp)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS viewer/page.html)
file(READ viewer/page.html text)
# file(GENERATE) would take a "$<" in the script for a generator expression.
file(CONFIGURE OUTPUT ${viewer_source} @ONLY CONTENT "#pragma GCC diagnostic ignored \"-Woverlength-strings\"
#include \"tools/cli/base/viewer_page.hpp\"
std::string_view snowflk::tools::viewer_page() {
  static constexpr char kPage[] = R\"viewer(@text@)viewer\";
  return {kPage, sizeof kPage - 1};
}
")

# The command has these scenarios, wherever it is installed. `sim list` keeps the order of topics.
set(bundled_source ${CMAKE_CURRENT_BINARY_DIR}/generated/bundled_texts.cpp)
set(bundled_text "#pragma GCC diagnostic ignored \"-Woverlength-strings\"
#include \"tools/cli/run/bundled_scenarios.hpp\"
std::span<const snowflk::tools::BundledScenario> snowflk::tools::bundled_scenarios() {
  static const BundledScenario kAll[] = {\n")
foreach(topic election replication reads leases sessions keys snapshot members storage controls
    swarm)
  file(GLOB files CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/scenarios/${topic}/*.json)
  foreach(file IN LISTS files)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
    cmake_path(GET file STEM name)
    file(READ ${file} text)
    string(APPEND bundled_text "{\"${topic}\", \"${name}\", R\"json(${text})json\"},\n")
  endforeach()
endforeach()
file(GENERATE OUTPUT ${bundled_source} CONTENT "${bundled_text}};\n  return kAll;\n}\n")

# `sim hunt` begins with these worlds.
set(corpus_source ${CMAKE_CURRENT_BINARY_DIR}/generated/shipped_corpus.cpp)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ../sim/hunt/shipped.corpus)
file(READ ../sim/hunt/shipped.corpus text)
file(GENERATE OUTPUT ${corpus_source} CONTENT "#pragma GCC diagnostic ignored \"-Woverlength-strings\"
#include \"tools/cli/hunt/corpus_files.hpp\"
std::string_view snowflk::tools::shipped_corpus() { return R\"text(${text})text\"; }
")

# `sim new` writes these projects.
set(projects_source ${CMAKE_CURRENT_BINARY_DIR}/generated/project_files.cpp)
set(projects ${PROJECT_SOURCE_DIR}/examples/new)
set(rows)
foreach(name python/README.md python/my_raft.py python/snowflk_node.py solved/my_raft.py
    go/README.md go/go.mod go/my_raft.go go/snowflk_node.go
    rust/README.md rust/Cargo.toml rust/src/main.rs rust/src/snowflk_node.rs
    store/python/README.md store/python/my_store.py store/python/snowflk_store.py
    store/solved/quorum_register.py store/solved/paxos.py store/solved/primary_backup.py
    store/solved/quorum_register.json store/solved/paxos.json store/solved/primary_backup.json
    store/go/README.md store/go/go.mod store/go/my_store.go store/go/snowflk_store.go
    store/rust/README.md store/rust/Cargo.toml store/rust/src/main.rs
    store/rust/src/snowflk_store.rs)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${projects}/${name})
  file(READ ${projects}/${name} text)
  string(APPEND rows "{\"${name}\", R\"text(${text})text\"},\n")
endforeach()
file(CONFIGURE OUTPUT ${projects_source} @ONLY CONTENT "#include \"tools/cli/node/project_files.hpp\"
std::span<const snowflk::tools::ProjectFile> snowflk::tools::project_files() {
  static const ProjectFile kAll[] = {@rows@};
  return kAll;
}
")

# snowflk_tools_run has what `sim run` and `sim swarm` need.
list(FILTER command_sources EXCLUDE REGEX "(main|fmt_library)[.]cpp$")
snowflk_take(run_sources command_sources "cli/(base/|run/|command_line|help[.]|help_table|version)")
snowflk_take(others run_sources "cli/run/(failed_run|sim_check|watched_effort|worker_threads)")
add_library(snowflk_tools_run OBJECT ${run_sources})
add_library(snowflk_tools OBJECT ${command_sources} ${others})
add_dependencies(snowflk_tools_run snowflk_build_id)
foreach(target snowflk_tools_run snowflk_tools)
  target_link_libraries(${target} PRIVATE snowflk_core_options snowflk_warnings
    snowflk::dep::cli11 snowflk::dep::fmt snowflk::dep::json snowflk::dep::zlib)
  snowflk_distrust_string_warnings(${target})
  target_compile_options(${target} PRIVATE ${SNOWFLK_COLD_OPTIONS})
endforeach()
snowflk_join(snowflk_tools_run run_commands EXCEPT cli/base/build_id)
snowflk_join(snowflk_tools server_commands "cli/(data|demo|server)/")
snowflk_join(snowflk_tools other_commands)
target_sources(snowflk_tools_run PRIVATE ${viewer_source} ${bundled_source})
target_sources(snowflk_tools PRIVATE ${tlc_source} ${corpus_source} ${projects_source})

# Of the copies of an inline function, the linker keeps the first. So hot code comes before cold.
set(run_objects raft_objects core image sim_run tools_run)
set(all_objects raft_objects core image embedded sim_run real local_cluster sim tools_run tools)
foreach(objects run_objects all_objects)
  list(TRANSFORM ${objects} REPLACE ".+" "$<TARGET_OBJECTS:snowflk_\\0>")
endforeach()

# The whole command as one library: a program that replicates a type of its own links it
# (snowflk/replicated.hpp).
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
# Binding the symbols of shared C++ libraries takes longer than all else in a start. So the command
# contains them, if it can contain them all.
include(CheckLinkerFlag)
check_linker_flag(CXX -static-libstdc++ SNOWFLK_HAS_STATIC_LIBSTDCXX)
if(SNOWFLK_HAS_STATIC_LIBSTDCXX AND SNOWFLK_YAML_ARCHIVE AND SNOWFLK_FMT_VERSION MATCHES "^9[.]"
   AND NOT SNOWFLK_SANITIZE)
  target_sources(snowflk PRIVATE cli/fmt_library.cpp)
  target_link_libraries(snowflk PRIVATE snowflk::dep::fmt)
  snowflk_distrust_string_warnings(snowflk)
  target_link_options(snowflk PRIVATE -static-libstdc++ -static-libgcc LINKER:--as-needed)
  # A start touches fewer pages with these. A C library that names DT_RELR can load the result.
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
