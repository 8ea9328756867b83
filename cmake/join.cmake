# Unity builds: many sources are compiled as one unit, so shared headers are parsed and their
# templates instantiated only once. That work dominates compile time.
#
# The sources of a unit share their anonymous namespaces, so file-local names must be unique. A
# unity build can also hide a missing include, so the clang preset compiles each source separately.
include_guard(GLOBAL)

option(SNOWFLK_JOIN "Use a unity build" ON)
set(SNOWFLK_JOIN_MAX 1000 CACHE STRING "Maximum sources per unity unit; fewer rebuild faster")

# snowflk_take(TO FROM [path...]): moves sources from the list FROM to the new list TO. A path is a
# folder or a file, relative to the current folder, and must exist. Without one, all sources move.
function(snowflk_take to from)
  set(paths ${PROJECT_SOURCE_DIR})
  if(ARGN)
    set(paths ${ARGN})
  endif()
  set(${to})
  foreach(path IN LISTS paths)
    cmake_path(ABSOLUTE_PATH path NORMALIZE)
    if(NOT EXISTS ${path})
      message(FATAL_ERROR "${path} does not exist")
    endif()
    foreach(source IN LISTS ${from})
      cmake_path(IS_PREFIX path ${source} is_inside)
      cmake_path(GET source EXTENSION LAST_ONLY extension)
      if(is_inside AND extension STREQUAL ".cpp")
        list(APPEND ${to} ${source})
        list(REMOVE_ITEM ${from} ${source})
      endif()
    endforeach()
  endforeach()
  return(PROPAGATE ${to} ${from})
endfunction()

# snowflk_join(TARGET UNIT [COLD] [path...] [EXCEPT path...])
#
# Compiles TARGET's sources under these paths (default: all) as one unit, skipping those that an
# earlier call used. See cold.cmake for COLD.
function(snowflk_join target unit)
  cmake_parse_arguments(PARSE_ARGV 2 arg COLD "" EXCEPT)
  get_target_property(sources ${target} SOURCES)
  snowflk_take(taken sources ${arg_UNPARSED_ARGUMENTS})
  if(arg_EXCEPT)
    snowflk_take(excepted taken ${arg_EXCEPT})
    list(APPEND sources ${excepted})
  endif()
  if(NOT SNOWFLK_JOIN OR NOT taken)
    return()
  endif()
  # Use relative paths, so that checkouts share ccache entries.
  string(REPLACE ";${PROJECT_SOURCE_DIR}/" ";" taken ";${taken}")
  list(POP_FRONT taken)
  list(SORT taken)
  list(TRANSFORM taken REPLACE ".+" "#include \"\\0\"")
  list(LENGTH taken count)
  math(EXPR last "${count} - 1")
  foreach(first RANGE 0 ${last} ${SNOWFLK_JOIN_MAX})
    list(SUBLIST taken ${first} ${SNOWFLK_JOIN_MAX} lines)
    list(JOIN lines "\n" text)
    set(file ${CMAKE_CURRENT_BINARY_DIR}/joined/${unit}.${first}.cxx)
    file(CONFIGURE OUTPUT ${file} CONTENT "@text@\n" @ONLY)
    list(APPEND sources ${file})
    if(arg_COLD)
      set_source_files_properties(${file} PROPERTIES COMPILE_OPTIONS "${SNOWFLK_COLD_OPTIONS}")
    endif()
  endforeach()
  set_target_properties(${target} PROPERTIES SOURCES "${sources}")
endfunction()
