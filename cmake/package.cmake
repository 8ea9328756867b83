# The two Debian packages. tools/package runs CPack, and names the maintainer.
set(CPACK_GENERATOR DEB)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_COMPONENTS_ALL program development)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_RESOURCE_FILE_LICENSE ${PROJECT_SOURCE_DIR}/LICENSE)
set(CPACK_PRE_BUILD_SCRIPTS ${PROJECT_SOURCE_DIR}/cmake/package/policy.cmake)
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "replicated key-value store with a deterministic simulator")

set(CPACK_DEBIAN_PROGRAM_PACKAGE_NAME snowflk)
set(CPACK_DEBIAN_PROGRAM_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PROGRAM_DESCRIPTION
  "snowflk replicates keys and values with Raft, and serves Redis clients.
This package has the command, its manual and a systemd service.")
set(CPACK_DEBIAN_PROGRAM_PACKAGE_SHLIBDEPS ON)
# The program loads OpenSSL while it runs, so dpkg-shlibdeps does not see it.
set(CPACK_DEBIAN_PROGRAM_PACKAGE_DEPENDS
  "libssl3 | libssl3t64, systemd | systemd-standalone-sysusers")
set(CPACK_DEBIAN_PROGRAM_PACKAGE_SUGGESTS redis-tools)
list(APPEND CPACK_PRE_BUILD_SCRIPTS ${PROJECT_SOURCE_DIR}/cmake/package/move_sample.cmake)
foreach(file postinst prerm postrm)
  list(APPEND CPACK_DEBIAN_PROGRAM_PACKAGE_CONTROL_EXTRA
    ${PROJECT_SOURCE_DIR}/cmake/package/${file})
endforeach()

set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libsnowflk-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SOURCE snowflk)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEVELOPMENT_DESCRIPTION
  "snowflk replicates a C++ type with Raft, and simulates clusters of it.
This package has static libraries, headers, and files for CMake and pkg-config.")
# Keep in sync with program_needs in install.cmake.
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS "libfmt-dev, libyaml-cpp-dev, zlib1g-dev, libssl-dev")
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SUGGESTS snowflk)

include(CPack)
