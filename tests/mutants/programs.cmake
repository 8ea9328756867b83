# Programs with a mutant applied. The mutated source is compiled separately and linked first.

# The object snowflk_fault_NAME, with the fault of tests/planted/NAME.mutant or
# tests/mutants/NAME.mutant. REQUIRES: it changes a source that is compiled alone (snowflk_join).
function(snowflk_fault name)
  set(mutant ${CMAKE_CURRENT_SOURCE_DIR}/planted/${name}.mutant)
  if(NOT EXISTS ${mutant})
    set(mutant ${CMAKE_CURRENT_SOURCE_DIR}/mutants/${name}.mutant)
  endif()
  file(GLOB candidates ${PROJECT_SOURCE_DIR}/core/raft/*.cpp
    ${PROJECT_SOURCE_DIR}/sim/engine/world/world.cpp)
  set(planted ${CMAKE_CURRENT_BINARY_DIR}/planted_${name}.cpp)
  add_custom_command(OUTPUT ${planted}
    COMMAND snowflk_plant copy ${PROJECT_SOURCE_DIR} ${mutant} ${planted}
    DEPENDS snowflk_plant ${mutant} ${candidates} VERBATIM)
  add_library(snowflk_fault_${name} OBJECT ${planted})
  target_link_libraries(snowflk_fault_${name} PRIVATE snowflk_core_options)
  target_compile_options(snowflk_fault_${name} PRIVATE "SHELL:-include memory")  # for the faults
  snowflk_only_for_integration(snowflk_fault_${name})
endfunction()

# The snowflk command with such a mutant, for the test suite.
function(snowflk_planted name)
  snowflk_fault(${name})
  add_executable(snowflk_planted_${name}
    $<TARGET_OBJECTS:snowflk_fault_${name}> $<TARGET_OBJECTS:snowflk>)
  target_link_libraries(snowflk_planted_${name} PRIVATE snowflk_program)
  snowflk_only_for_integration(snowflk_planted_${name})
endfunction()

# tools/mutants writes this file, and then builds mutant_PROGRAM.
set(mutant_source ${CMAKE_CURRENT_BINARY_DIR}/mutant.cpp)
file(TOUCH ${mutant_source})
add_library(snowflk_mutant OBJECT EXCLUDE_FROM_ALL ${mutant_source})
target_link_libraries(snowflk_mutant PRIVATE snowflk_core_options)
target_compile_options(snowflk_mutant PRIVATE -O2 -w -fno-exceptions -fno-rtti)
snowflk_precompile(snowflk_mutant)

# Defines mutant_PROGRAM. Its core is not a unity build, which could inline the unmutated code.
function(snowflk_mutate program)
  add_executable(mutant_${program} EXCLUDE_FROM_ALL $<TARGET_OBJECTS:snowflk_mutant>
    $<TARGET_OBJECTS:snowflk_core_apart> $<TARGET_OBJECTS:${program}>)
  get_target_property(libraries ${program} LINK_LIBRARIES)
  target_link_libraries(mutant_${program} PRIVATE ${libraries})
  target_link_options(mutant_${program} PRIVATE LINKER:--allow-multiple-definition)
endfunction()

# The snowflk command with edge and comparison coverage for `sim hunt` (tools/corpus).
file(GLOB_RECURSE core_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/core/*.cpp)
snowflk_take(untraced core_sources ../core/bitcask/testing
  ../core/raft/invariants.cpp)
snowflk_take(traced_sources core_sources
  ../core/raft ../core/bitcask ../core/machine ../core/kv ../core/node)
add_library(snowflk_core_traced OBJECT EXCLUDE_FROM_ALL ${traced_sources})
target_link_libraries(snowflk_core_traced PRIVATE snowflk_core_options)
target_compile_options(snowflk_core_traced PRIVATE
  -O1 -fno-exceptions -fno-rtti -fsanitize-coverage=trace-pc,trace-cmp)
set_target_properties(snowflk_core_traced PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
foreach(part raft bitcask node)
  snowflk_join(snowflk_core_traced traced_${part} ../core/${part}/)
endforeach()
snowflk_join(snowflk_core_traced traced_machines)
add_executable(snowflk_traced EXCLUDE_FROM_ALL $<TARGET_OBJECTS:snowflk_core_traced>
  $<TARGET_OBJECTS:snowflk> ${PROJECT_SOURCE_DIR}/tools/plant/traced.cpp)
target_link_libraries(snowflk_traced PRIVATE snowflk_program snowflk_core_options)
target_link_options(snowflk_traced PRIVATE LINKER:--allow-multiple-definition)
target_compile_options(snowflk_traced PRIVATE -O2)
