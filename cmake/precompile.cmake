# Precompiled headers: what most files of a target include is read once, not once for each file.
#
# They may hide that a file lacks an include, so the preset clang builds without them.
include_guard(GLOBAL)

# Standard headers that are slow to read and included nearly everywhere.
set(SNOWFLK_STANDARD_HEADERS
  <algorithm> <array> <charconv> <expected> <map> <memory> <numeric> <optional> <span> <string>
  <string_view> <tuple> <utility> <variant> <vector>)

# Clang notes the times of headers, which differ in each clone. Then ccache would find nothing.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
endif()

# snowflk_precompile(TARGET [HEADER...]): precompiles the standard headers above and the given ones.
function(snowflk_precompile target)
  target_precompile_headers(${target} PRIVATE ${SNOWFLK_STANDARD_HEADERS} ${ARGN})
endfunction()

# Turns off warnings that g++ gives wrongly for inlined code of the standard library: version 12 for
# std::string (GCC bug 105329), and later ones for std::sort, std::vector, std::optional and the
# buffers of fmt 9. The core keeps them, and so does clang.
function(snowflk_distrust_string_warnings target)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
    target_compile_options(${target} PRIVATE -Wno-array-bounds -Wno-restrict
      -Wno-stringop-overread -Wno-stringop-overflow)
  elseif(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    target_compile_options(${target} PRIVATE -Wno-array-bounds -Wno-maybe-uninitialized
      -Wno-stringop-overflow)
  endif()
endfunction()
