# snowflk_embed(TARGET FUNCTION PATH [file...]): compiles text files into TARGET.
#
# Defines snowflk::host::FUNCTION(). If PATH is a file, the function returns its text as a
# std::string_view. If PATH is a folder, it returns the given files in it, in their order, as a
# std::span<const EmbeddedFile>.
function(snowflk_embed target function path)
  cmake_path(ABSOLUTE_PATH path NORMALIZE)
  if(IS_DIRECTORY ${path})
    set(type "std::span<const EmbeddedFile>")
    set(body "static constexpr EmbeddedFile kFiles[] = {\n")
    foreach(name IN LISTS ARGN)
      snowflk_read_literal(${path}/${name} literal)
      string(APPEND body "{\"${name}\", ${literal}},\n")
    endforeach()
    string(APPEND body "};\nreturn kFiles;")
  else()
    set(type "std::string_view")
    snowflk_read_literal(${path} literal)
    set(body "return ${literal};")
  endif()
  set(source ${CMAKE_CURRENT_BINARY_DIR}/generated/${function}.cxx)
  file(CONFIGURE OUTPUT ${source} @ONLY CONTENT [[
#pragma GCC diagnostic ignored "-Woverlength-strings"
#include "sim/host/base/embedded_file.hpp"
namespace snowflk::host {
using namespace std::string_view_literals;
@type@ @function@() {
@body@
}
}
]])
  target_sources(${target} PRIVATE ${source})
endfunction()

# snowflk_embed_library(TARGET FUNCTION LIBRARY): like snowflk_embed, for the file that the target
# LIBRARY builds. If there is no such target, the function returns an empty view.
function(snowflk_embed_library target function library)
  set(source ${CMAKE_CURRENT_BINARY_DIR}/generated/${function}.cxx)
  set(script ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/embed_bytes.cmake)
  set(input /dev/null)
  set(dependency)
  if(TARGET ${library})
    set(input $<TARGET_FILE:${library}>)
    set(dependency ${library})
  endif()
  add_custom_command(OUTPUT ${source} DEPENDS ${script} ${dependency} VERBATIM
    COMMAND ${CMAKE_COMMAND} -D INPUT=${input} -D OUTPUT=${source} -D FUNCTION=${function}
      -P ${script})
  target_sources(${target} PRIVATE ${source})
endfunction()

# Sets RESULT to a C++ literal with the text of FILE.
function(snowflk_read_literal file result)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
  file(READ ${file} text)
  set(${result} "R\"embedded(${text})embedded\"sv" PARENT_SCOPE)
endfunction()
