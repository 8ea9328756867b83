# Joined compilation: several sources of one folder are compiled as one, so that the headers that
# they share are read once. It halves the time of a build.
#
# Joined files share one anonymous namespace, so no two of them may define the same name there. They
# may also hide that a file lacks an include, so the preset clang compiles each file alone.
include_guard(GLOBAL)

option(SNOWFLK_JOIN "Compile several sources of a folder as one" ON)

# snowflk_join(TARGET COUNT [ALONE file...]): joins up to COUNT sources at a time. The files after
# ALONE are compiled alone.
function(snowflk_join target count)
  cmake_parse_arguments(PARSE_ARGV 2 arg "" "" "ALONE")
  if(NOT SNOWFLK_JOIN)
    return()
  endif()
  # Builds with sanitizers, and those of .ci/run, are mostly whole ones: larger groups take less
  # time in all.
  if(SNOWFLK_SANITIZE OR DEFINED ENV{WHOLE_BUILD})
    math(EXPR count "${count} * 2")
  endif()
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources EXCLUDE REGEX "TARGET_OBJECTS")
  list(SORT sources)
  set(folders)
  foreach(source IN LISTS sources)
    file(RELATIVE_PATH name ${CMAKE_CURRENT_SOURCE_DIR} ${source})
    if(name IN_LIST arg_ALONE)
      continue()
    endif()
    cmake_path(GET name PARENT_PATH folder)
    string(MAKE_C_IDENTIFIER "${target}/${folder}" folder)
    list(APPEND folders ${folder})
    list(APPEND sources_of_${folder} ${source})
  endforeach()
  list(REMOVE_DUPLICATES folders)
  # Folders with fewer than 20 files are joined as if they were one folder, as in .ci/clang-tidy.
  set(small ${target}_small)
  foreach(folder IN LISTS folders)
    list(LENGTH sources_of_${folder} total)
    if(total LESS 20)
      list(APPEND sources_of_${small} ${sources_of_${folder}})
      list(REMOVE_ITEM folders ${folder})
    endif()
  endforeach()
  if(sources_of_${small})
    list(APPEND folders ${small})
  endif()
  foreach(folder IN LISTS folders)
    # The groups have nearly equal sizes, so that the last one does not hold a single file.
    list(LENGTH sources_of_${folder} total)
    math(EXPR groups "(${total} + ${count} - 1) / ${count}")
    set(position 0)
    foreach(source IN LISTS sources_of_${folder})
      math(EXPR group "${position} * ${groups} / ${total}")
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${folder}_${group})
      math(EXPR position "${position} + 1")
    endforeach()
  endforeach()
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
endfunction()
