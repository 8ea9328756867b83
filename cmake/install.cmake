# Installs the command, the libraries, their headers, and the files for CMake and pkg-config.
include(GNUInstallDirs)
file(RELATIVE_PATH include_from_lib /${CMAKE_INSTALL_LIBDIR} /${CMAKE_INSTALL_INCLUDEDIR})
set(made ${PROJECT_BINARY_DIR}/install)
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME development)

# Installs TARGET, and NAME.pc for it. REQUIRES names other pkg-config packages, and the other
# arguments are the flags that it links with.
function(snowflk_install target name description requires)
  list(JOIN ARGN " " libraries)
  configure_file(${PROJECT_SOURCE_DIR}/cmake/install/snowflk.pc.in ${made}/${name}.pc @ONLY)
  install(TARGETS ${target})
  install(FILES ${made}/${name}.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)
endfunction()

# The library loads OpenSSL at run time, but user code may rely on these packages to link it.
# snowflkConfig.cmake.in finds the same ones.
set(program_needs "fmt yaml-cpp zlib libssl libcrypto")
snowflk_install(snowflk_raft snowflk-raft "Raft without I/O" "" -lsnowflk_raft)
snowflk_install(snowflk_bitcask snowflk-bitcask "Embedded Bitcask key-value store" ""
  -lsnowflk_bitcask -pthread)
if(TARGET snowflk_program)
  snowflk_install(snowflk_program snowflk "Replicates a C++ type, and simulates clusters of it"
    "${program_needs}" -lsnowflk -ldl -pthread)
  install(TARGETS snowflk OPTIONAL COMPONENT program)
  if(SNOWFLK_REMOVE_RPATH)  # A conda compiler adds its own folder, unknown to CMake.
    set(installed "\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_BINDIR}/snowflk")
    install(CODE "file(RPATH_REMOVE FILE \"${installed}\")" COMPONENT program)
  endif()
  # Built by tools/playground. The executable finds it relative to its own location.
  install(FILES ${CMAKE_BINARY_DIR}/share/snowflk/playground.html OPTIONAL COMPONENT program
    DESTINATION ${CMAKE_INSTALL_BINDIR}/../share/snowflk)
  configure_file(${PROJECT_SOURCE_DIR}/cmake/install/program.cmake.in ${made}/program.cmake @ONLY)
  install(CODE "set(executable [[$<TARGET_FILE:snowflk>]])" COMPONENT program)
  install(SCRIPT ${made}/program.cmake COMPONENT program)
  # Building snowflk_program must be enough to install all libraries.
  add_dependencies(snowflk_program snowflk_raft snowflk_bitcask)
endif()

install(DIRECTORY ${PROJECT_SOURCE_DIR}/core/public/snowflk TYPE INCLUDE
  PATTERN raft.hpp EXCLUDE PATTERN compiler.hpp EXCLUDE)
install(DIRECTORY ${PROJECT_BINARY_DIR}/include/snowflk TYPE INCLUDE)  # headers.cmake
foreach(file snowflkConfig.cmake snowflkConfigVersion.cmake)
  configure_file(${PROJECT_SOURCE_DIR}/cmake/install/${file}.in ${made}/${file} @ONLY)
  install(FILES ${made}/${file} DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/snowflk)
endforeach()
