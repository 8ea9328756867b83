# Writes the build id to the header OUTPUT: the version, plus the commit if git knows it. A dirty
# tree appends a hash of its diff and untracked files. Runs in every build, but touches OUTPUT only
# when the id changes.
#
#   cmake -D OUTPUT=FILE -D VERSION=0.2.0 -D SOURCE=DIRECTORY [-D ID=NAME] -P build_id.cmake
function(git result)
  execute_process(COMMAND git ${ARGN} WORKING_DIRECTORY ${SOURCE}
    OUTPUT_VARIABLE printed OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  set(${result} "${printed}" PARENT_SCOPE)
endfunction()

set(id "${ID}")
if(id STREQUAL "")
  set(id "${VERSION}")
  git(commit rev-parse --short=12 HEAD)
  if(NOT commit STREQUAL "")
    string(APPEND id "+${commit}")
    set(sources CMakeLists.txt CMakePresets.json cmake core sim real tools)
    git(difference diff HEAD -- ${sources})
    git(untracked ls-files --others --exclude-standard -- ${sources})
    set(contents "${difference}")
    if(NOT untracked STREQUAL "")
      string(REPLACE "\n" ";" files "${untracked}")
      git(hashes hash-object -- ${files})
      string(APPEND contents "${untracked}${hashes}")
    endif()
    if(NOT contents STREQUAL "")
      string(SHA256 hash "${contents}")
      string(SUBSTRING "${hash}" 0 8 hash)
      string(APPEND id "-dirty.${hash}")
    endif()
  endif()
endif()
file(CONFIGURE OUTPUT ${OUTPUT} CONTENT "#define SNOWFLK_BUILD_ID \"${id}\"\n")
