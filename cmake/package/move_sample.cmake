# The package does not own /etc/snowflk/node.yml, or dpkg would stop an upgrade to ask about the
# operator's changes. postinst copies the sample there.
file(GLOB folders "${CPACK_TEMPORARY_DIRECTORY}/*/etc")
foreach(etc IN LISTS folders)
  file(COPY "${etc}/snowflk/node.yml" DESTINATION "${etc}/../usr/share/snowflk")
  file(REMOVE "${etc}/snowflk/node.yml")
endforeach()
