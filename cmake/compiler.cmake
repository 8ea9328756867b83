# Rejects compilers that are too old. std::expected is the newest feature that the sources need.
if(NOT SNOWFLK_COMPILER_FITS)
  try_compile(SNOWFLK_COMPILER_FITS
    SOURCE_FROM_CONTENT fits.cpp "#include <expected>\nint main() { std::expected<int, int>{}; }\n"
    CXX_STANDARD 23 CXX_STANDARD_REQUIRED OFF COMPILE_DEFINITIONS -w)
endif()
if(NOT SNOWFLK_COMPILER_FITS)
  # A message that begins with a space is not wrapped.
  message(FATAL_ERROR " ${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION} is too old: "
                      "snowflk needs g++ 12, clang 19, or a newer one.")
endif()
