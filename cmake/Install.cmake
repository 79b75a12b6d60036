# cmake --install: the program (component `program`), and the engine as static libraries with headers and a package for
# find_package(dwcp) (component `development`).
#
# Exported are the folders that a user's program may link. sim/ links ns-3, which is
# GPLv2, and so do the scenarios above it: they are part of the program only, and no exported library pulls them in.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)
set(exported_folders agent config engine hypervisor reports)
set(package_folder ${CMAKE_INSTALL_LIBDIR}/cmake/dwcp)

# dwcp_install_scenarios(COMPONENT [EXCLUDE_FROM_ALL]): the suites with all that their files name (traces of rates and of guests),
# where the program looks for them when it is not in a checkout. Left out is what scenarios/ has besides: sources and texts.
function(dwcp_install_scenarios component)
  install(DIRECTORY ${PROJECT_SOURCE_DIR}/scenarios DESTINATION ${CMAKE_INSTALL_DATADIR}/dwcp COMPONENT ${component} ${ARGN}
    REGEX "/scenarios/(advise|calibrate|capacity|checkers|explore|format|hosts|import|operator|runner)$" EXCLUDE
    REGEX "\\.(md|txt|py|[ch]pp)$" EXCLUDE)
endfunction()

if(TARGET dwcp_program)
  install(TARGETS dwcp_program RUNTIME COMPONENT program)
  dwcp_install_scenarios(program)
  install(FILES hypervisor/libvirt/apparmor/libvirt-qemu DESTINATION ${CMAKE_INSTALL_DATADIR}/dwcp/apparmor COMPONENT program)
endif()

get_property(components GLOBAL PROPERTY DWCP_COMPONENTS)
set(exported dwcp_boost dwcp_build_info dwcp_json_instances)
foreach(component IN LISTS components)
  get_target_property(folder ${component} SOURCE_DIR)
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${folder})
  string(REGEX REPLACE "/.*" "" top ${folder})
  if(top IN_LIST exported_folders)
    list(APPEND exported ${component})
  endif()
endforeach()
install(TARGETS ${exported} EXPORT dwcpTargets ARCHIVE COMPONENT development)
# Only the headers in public_headers.txt are public. The others are installed because public headers include them.
install(FILES cmake/public_headers.txt DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/dwcp COMPONENT development)
foreach(folder IN LISTS exported_folders ITEMS cmake/forwarding/engine cmake/forwarding/hypervisor)
  install(DIRECTORY ${folder} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/dwcp COMPONENT development
    FILES_MATCHING PATTERN *.hpp PATTERN *.def)
endforeach()

install(EXPORT dwcpTargets NAMESPACE dwcp:: DESTINATION ${package_folder} COMPONENT development)
configure_package_config_file(cmake/dwcpConfig.cmake.in ${PROJECT_BINARY_DIR}/package/dwcpConfig.cmake
  INSTALL_DESTINATION ${package_folder})
write_basic_package_version_file(${PROJECT_BINARY_DIR}/package/dwcpConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${PROJECT_BINARY_DIR}/package/dwcpConfig.cmake ${PROJECT_BINARY_DIR}/package/dwcpConfigVersion.cmake
    cmake/Packages.cmake cmake/Boost.cmake
  DESTINATION ${package_folder} COMPONENT development)
