# The core and the simulator as WebAssembly. The preset wasm builds nothing else.
add_compile_options(-fignore-exceptions -ffile-prefix-map=${PROJECT_SOURCE_DIR}/=)
set(SNOWFLK_COLD_OPTIONS -Os)

# Expose only these two host header folders. The rest of /usr/include is for the host's libc.
set(headers ${CMAKE_CURRENT_BINARY_DIR}/include)
file(MAKE_DIRECTORY ${headers})
foreach(folder fmt nlohmann)
  file(CREATE_LINK /usr/include/${folder} ${headers}/${folder} SYMBOLIC)
endforeach()
include_directories(SYSTEM ${headers})
add_compile_definitions(FMT_HEADER_ONLY)

# size_t is 32 bits here, but the code uses 64-bit indexes. tools/digests --wasm checks that the
# narrowing changes no run.
target_compile_options(snowflk_warnings INTERFACE -Wno-shorten-64-to-32)

add_subdirectory(${PROJECT_SOURCE_DIR}/core core)
snowflk_dep(fmt)
snowflk_dep(json)
add_subdirectory(${PROJECT_SOURCE_DIR}/sim sim)

file(GLOB play_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/sim/report/play/*.cpp)
set(example ${PROJECT_SOURCE_DIR}/examples/my_raft.cpp)
set_source_files_properties(${example} PROPERTIES COMPILE_DEFINITIONS main=main_of_example)
add_executable(snowflk_wasm ${CMAKE_CURRENT_SOURCE_DIR}/exports.cpp ${play_sources} ${example})
snowflk_join(snowflk_wasm play COLD EXCEPT ${example})
target_link_libraries(snowflk_wasm PRIVATE snowflk_sim_run snowflk_image snowflk_warnings)
# --stack-first makes a stack overflow trap instead of corrupting data.
target_link_options(snowflk_wasm PRIVATE -mexec-model=reactor
  LINKER:--strip-all,--stack-first,-z,stack-size=4194304,--max-memory=1073741824)
set_target_properties(snowflk_wasm PROPERTIES OUTPUT_NAME snowflk.wasm
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

add_custom_target(snowflk_build_id VERBATIM
  COMMAND ${CMAKE_COMMAND} -D OUTPUT=${CMAKE_BINARY_DIR}/build_id_text.hpp
    -D VERSION=${PROJECT_VERSION} -D SOURCE=${PROJECT_SOURCE_DIR}
    -P ${PROJECT_SOURCE_DIR}/cmake/build_id.cmake)
