# Adds what Debian's policy asks of a package: licences, a changelog and compressed man pages.
# CPack runs this between installing and packing.
if(NOT CPACK_PACKAGE_CONTACT)
  message(FATAL_ERROR "The packages have no maintainer: make them with tools/package.")
endif()
file(GLOB to_compress "${CPACK_TEMPORARY_DIRECTORY}/program/usr/share/man/man1/*.1")
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)
foreach(component IN LISTS CPACK_COMPONENTS_ALL)
  string(TOUPPER ${component} key)
  set(package ${CPACK_DEBIAN_${key}_PACKAGE_NAME})
  set(doc "${CPACK_TEMPORARY_DIRECTORY}/${component}/usr/share/doc/${package}")
  configure_file("${CPACK_RESOURCE_FILE_LICENSE}" "${doc}/copyright" COPYONLY NO_SOURCE_PERMISSIONS)
  # Code of these libraries is compiled in.
  foreach(library libcli11 libfmt libspdlog libyaml-cpp nlohmann-json3)
    configure_file(/usr/share/doc/${library}-dev/copyright "${doc}/copyright.${library}" COPYONLY)
  endforeach()
  file(WRITE "${doc}/changelog" "snowflk (${CPACK_PACKAGE_VERSION}) unstable; urgency=medium

  * See the repository's commit log for changes.

 -- ${CPACK_PACKAGE_CONTACT}  ${date}
")
  list(APPEND to_compress "${doc}/changelog")
endforeach()
execute_process(COMMAND gzip -9n ${to_compress} COMMAND_ERROR_IS_FATAL ANY)
