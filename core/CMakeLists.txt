# The core: a pure function, built from the standard library alone.
file(GLOB_RECURSE raft_sources CONFIGURE_DEPENDS base/*.cpp trace/*.cpp raft/*.cpp)
file(GLOB_RECURSE store_sources CONFIGURE_DEPENDS
  io/*.cpp bitcask/*.cpp wire/*.cpp machine/*.cpp kv/*.cpp node/*.cpp typed/*.cpp)

# These belong to snowflk_image: a server does not need them.
list(FILTER store_sources EXCLUDE REGEX "/bitcask/testing/")

add_library(snowflk_core_options INTERFACE)
target_include_directories(snowflk_core_options INTERFACE
  ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/core/public)
target_compile_features(snowflk_core_options INTERFACE cxx_std_23)

# The sanitizer for undefined behaviour looks at the types of objects whose functions are virtual.
set(without_type_names -fno-rtti)
if(SNOWFLK_SANITIZE)
  set(without_type_names)
endif()

# Raft alone, with no storage and no key-value store.
add_library(snowflk_raft_objects OBJECT ${raft_sources})
target_link_libraries(snowflk_raft_objects PUBLIC snowflk_core_options PRIVATE snowflk_core_warnings)
target_compile_options(snowflk_raft_objects PRIVATE -fno-exceptions ${without_type_names})
snowflk_precompile(snowflk_raft_objects)
add_library(snowflk_raft STATIC $<TARGET_OBJECTS:snowflk_raft_objects>)
target_link_libraries(snowflk_raft PUBLIC snowflk_core_options)

# What users link. The tree's root comes last, and serves those who include core/ by its paths.
snowflk_copy_with_includes(raft.hpp ${PROJECT_BINARY_DIR}/include)
add_library(snowflk_raft_public INTERFACE)
target_include_directories(snowflk_raft_public SYSTEM INTERFACE
  ${PROJECT_BINARY_DIR}/include ${PROJECT_SOURCE_DIR})
target_compile_features(snowflk_raft_public INTERFACE cxx_std_20)
target_link_libraries(snowflk_raft_public INTERFACE $<LINK_ONLY:snowflk_raft>)
add_library(snowflk::raft ALIAS snowflk_raft_public)

add_library(snowflk_core STATIC $<TARGET_OBJECTS:snowflk_raft_objects> ${store_sources})
target_link_libraries(snowflk_core PUBLIC snowflk_core_options PRIVATE snowflk_core_warnings)
target_compile_options(snowflk_core PRIVATE -fno-exceptions ${without_type_names})
target_precompile_headers(snowflk_core REUSE_FROM snowflk_raft_objects)

snowflk_join(snowflk_core node node/)
snowflk_join(snowflk_core bitcask io/ bitcask/)
snowflk_join(snowflk_core machines)
# Other builds compile each file of Raft alone: the tests link a planted fault in place of one.
if(SNOWFLK_SANITIZE OR NOT SNOWFLK_TESTS)
  snowflk_join(snowflk_raft_objects raft)
endif()

# The rest of the core with each file compiled alone, for tools/mutants.
add_library(snowflk_core_apart OBJECT EXCLUDE_FROM_ALL ${store_sources})
target_link_libraries(snowflk_core_apart PRIVATE snowflk_core_options)
target_compile_options(snowflk_core_apart PRIVATE -fno-exceptions ${without_type_names})
snowflk_precompile(snowflk_core_apart)
set_target_properties(snowflk_core_apart PROPERTIES EXPORT_COMPILE_COMMANDS OFF)

# Makes a node's directory in memory, for scenarios that begin with a log and for tests.
add_library(snowflk_image STATIC EXCLUDE_FROM_ALL
  bitcask/testing/image.cpp bitcask/testing/memory_disk.cpp)
target_link_libraries(snowflk_image PUBLIC snowflk_core PRIVATE snowflk_core_warnings)
target_compile_options(snowflk_image PRIVATE -fno-exceptions ${without_type_names})
target_precompile_headers(snowflk_image REUSE_FROM snowflk_raft_objects)
