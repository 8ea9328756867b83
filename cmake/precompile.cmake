# Precompiled headers. They can hide a missing include, so the clang preset builds without them.
include_guard(GLOBAL)

# Standard headers that are slow to read and included nearly everywhere.
set(SNOWFLK_STANDARD_HEADERS
  <algorithm> <array> <charconv> <expected> <map> <memory> <numeric> <optional> <span> <string>
  <string_view> <tuple> <utility> <variant> <vector>)

# Clang embeds header timestamps, which differ between clones and would defeat ccache.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
endif()

# snowflk_precompile(TARGET [HEADER...]): precompiles the standard headers above and the given ones.
function(snowflk_precompile target)
  target_precompile_headers(${target} PRIVATE ${SNOWFLK_STANDARD_HEADERS} ${ARGN})
endfunction()

# Disables g++ false positives in inlined library code: std::string in version 12 (GCC bug 105329),
# and std::sort, std::vector, std::optional and fmt 9's buffers in later versions. The warnings stay
# on for the core and for clang.
function(snowflk_distrust_string_warnings target)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
    target_compile_options(${target} PRIVATE -Wno-array-bounds -Wno-restrict
      -Wno-stringop-overread -Wno-stringop-overflow)
  elseif(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    target_compile_options(${target} PRIVATE -Wno-array-bounds -Wno-maybe-uninitialized
      -Wno-stringop-overflow)
  endif()
endfunction()
