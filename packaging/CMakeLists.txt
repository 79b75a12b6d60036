# Debian packages (README.md): what is in each, and CPack's settings. ./dwcp package builds dwcp_packages, then runs cpack.
if(NOT TARGET dwcp_program OR NOT TARGET dwcp::sim OR DWCP_SANITIZE)
  return()
endif()

# ---- the program for hosts: of each command that it does not have itself, one that starts the workbench
set(own_commands agent archive audit cache cancel cluster doctor drill evacuate evidence failover migrate page pki protect rebalance receive release replicate restore rollout schema send slo status switchover try tune)
set(host_sources host/workbench.cpp ${PROJECT_SOURCE_DIR}/cli/main.cpp ${PROJECT_SOURCE_DIR}/cli/commands/table.cpp
  ${PROJECT_SOURCE_DIR}/cli/security/transfer_options.cpp)
file(GLOB transfer_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/cli/transfer/*.cpp)
list(FILTER transfer_sources EXCLUDE REGEX "/host\\.cpp$")  # in dwcp::cli_agent
foreach(command IN LISTS own_commands)
  list(APPEND host_sources ${PROJECT_SOURCE_DIR}/cli/commands/${command}.cpp)
endforeach()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/cli/commands/table.def)
file(STRINGS ${PROJECT_SOURCE_DIR}/cli/commands/table.def all_commands REGEX "^DWCP_COMMAND")
list(TRANSFORM all_commands REPLACE "^DWCP_COMMAND.([a-z_]+),.*" "\\1")
set(workbench_commands ${all_commands})
list(REMOVE_ITEM workbench_commands ${own_commands})
list(TRANSFORM workbench_commands REPLACE "(.+)" "DWCP_WORKBENCH_COMMAND(\\1)\n" OUTPUT_VARIABLE definitions)
string(JOIN "" definitions ${definitions})
file(CONFIGURE OUTPUT generated/workbench_commands.def CONTENT "${definitions}")

add_executable(dwcp_host_program EXCLUDE_FROM_ALL ${host_sources} ${transfer_sources})
set_target_properties(dwcp_host_program PROPERTIES OUTPUT_NAME dwcp RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/host)
dwcp_unity(dwcp_host_program)
target_include_directories(dwcp_host_program PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)
target_link_libraries(dwcp_host_program PRIVATE dwcp_options CLI11::CLI11 dwcp::base dwcp::build_info dwcp::cli_agent dwcp::cli_page dwcp::cli_try dwcp::native
  dwcp::cli_history dwcp::scenario_format dwcp::transfer nlohmann_json::nlohmann_json)
if(TARGET dwcp::allocator)
  target_link_libraries(dwcp_host_program PRIVATE dwcp::allocator)
endif()

# ---- the compiler's C++ library, which may be newer than the distribution's. A static one would be a second copy in the process,
# beside the one that ns-3 and yaml-cpp load.
execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=libstdc++.so OUTPUT_VARIABLE cxx_library
  OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND ${CMAKE_STRIP} --strip-unneeded -o ${CMAKE_CURRENT_BINARY_DIR}/libstdc++.so.6 ${cxx_library}
  COMMAND_ERROR_IS_FATAL ANY)
set_target_properties(dwcp_host_program PROPERTIES INSTALL_RPATH $ORIGIN/../${CMAKE_INSTALL_LIBEXECDIR}/dwcp)
set_target_properties(dwcp_program PROPERTIES INSTALL_RPATH $ORIGIN)
# Otherwise CMake reserves the space in the built programs with empty entries, which stand for the working directory.
set_target_properties(dwcp_host_program dwcp_program PROPERTIES BUILD_WITH_INSTALL_RPATH ON INSTALL_RPATH_USE_LINK_PATH ON)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/libstdc++.so.6 DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/dwcp COMPONENT host EXCLUDE_FROM_ALL)

# ---- manual pages, of what the program that has all commands says of itself
set(manual ${CMAKE_CURRENT_BINARY_DIR}/man)
add_custom_command(OUTPUT ${manual}/host/dwcp.1.gz
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/manual.sh $<TARGET_FILE:dwcp_program> ${manual}/host - ${own_commands}
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/manual.sh $<TARGET_FILE:dwcp_program> ${manual}/workbench ${workbench_commands}
  DEPENDS dwcp_program manual.sh VERBATIM)
add_custom_target(dwcp_packages DEPENDS dwcp_program dwcp_host_program ${manual}/host/dwcp.1.gz)
if(TARGET dwcp_python)
  add_dependencies(dwcp_packages dwcp_python)
endif()

# ---- what goes where. `cmake --install` installs none of it, unless a component is named.
set(data ${CMAKE_INSTALL_DATADIR})
file(READ ${PROJECT_SOURCE_DIR}/LICENSE licence)
file(CONFIGURE OUTPUT workbench_copyright @ONLY CONTENT "The program of this package links the simulator ns-3 (https://www.nsnam.org), \
which is under GPL-2.0.
As a whole it is under GPL-2.0, too: /usr/share/common-licenses/GPL-2. Its own sources are under this licence:

${licence}")
file(CONFIGURE OUTPUT host_copyright @ONLY CONTENT "libstdc++.so.6 is part of GCC (https://gcc.gnu.org), \
which is under GPL-3.0 with the GCC Runtime Library Exception:
/usr/share/common-licenses/GPL-3. All else is under this licence:

${licence}")
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/host_copyright DESTINATION ${data}/doc/dwcp RENAME copyright
  COMPONENT host EXCLUDE_FROM_ALL)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/workbench_copyright DESTINATION ${data}/doc/dwcp-workbench RENAME copyright
  COMPONENT workbench EXCLUDE_FROM_ALL)
install(TARGETS dwcp_host_program RUNTIME COMPONENT host EXCLUDE_FROM_ALL)
install(FILES ${PROJECT_SOURCE_DIR}/cli/agent/dwcp-agent.service DESTINATION lib/systemd/system COMPONENT host EXCLUDE_FROM_ALL)
install(FILES ${PROJECT_SOURCE_DIR}/hypervisor/libvirt/apparmor/libvirt-qemu DESTINATION ${data}/dwcp/apparmor
  COMPONENT host EXCLUDE_FROM_ALL)
install(DIRECTORY monitoring DESTINATION ${data}/dwcp COMPONENT host EXCLUDE_FROM_ALL PATTERN README.md EXCLUDE)
install(PROGRAMS hooks/ovn hooks/route DESTINATION ${data}/dwcp/hooks COMPONENT host EXCLUDE_FROM_ALL)
install(FILES completion/dwcp.bash DESTINATION ${data}/bash-completion/completions RENAME dwcp COMPONENT host EXCLUDE_FROM_ALL)
install(FILES completion/_dwcp DESTINATION ${data}/zsh/vendor-completions COMPONENT host EXCLUDE_FROM_ALL)
install(TARGETS dwcp_program RUNTIME DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/dwcp COMPONENT workbench EXCLUDE_FROM_ALL)
dwcp_install_scenarios(workbench EXCLUDE_FROM_ALL)
# Notebooks name scenarios by the way from their own folder.
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs/notebooks DESTINATION ${data}/dwcp/docs COMPONENT workbench EXCLUDE_FROM_ALL
  FILES_MATCHING PATTERN *.ipynb)
install(FILES ${PROJECT_SOURCE_DIR}/tests/data/scenarios/explore-slow.yaml DESTINATION ${data}/dwcp/tests/data/scenarios
  COMPONENT workbench EXCLUDE_FROM_ALL)
foreach(component IN ITEMS host workbench)
  install(DIRECTORY ${manual}/${component}/ DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 COMPONENT ${component} EXCLUDE_FROM_ALL)
endforeach()
if(TARGET dwcp_python)
  set(module lib/python3/dist-packages/dwcp)
  install(DIRECTORY ${PROJECT_SOURCE_DIR}/bindings/python/dwcp/ DESTINATION ${module} COMPONENT python EXCLUDE_FROM_ALL
    FILES_MATCHING PATTERN *.py PATTERN *.pyi PATTERN py.typed PATTERN __pycache__ EXCLUDE)
  install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION ${data}/doc/python3-dwcp RENAME copyright
    COMPONENT python EXCLUDE_FROM_ALL)
  install(TARGETS dwcp_python LIBRARY DESTINATION ${module} COMPONENT python EXCLUDE_FROM_ALL)
endif()

# ---- CPack
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME dwcp)
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "${PROJECT_NAME} built using CMake")  # CPack's own, which it leaves out: each package has one below
set(CPACK_PACKAGE_CONTACT "dwcp <root@localhost>")
set(CPACK_PACKAGE_DIRECTORY ${PROJECT_SOURCE_DIR}/build/packages)
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_ENABLE_COMPONENT_DEPENDS ON)  # of one and the same version
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_COMPONENTS_ALL host workbench)

set(CPACK_DEBIAN_HOST_PACKAGE_NAME dwcp)
set(CPACK_DEBIAN_HOST_PACKAGE_SECTION admin)
set(CPACK_DEBIAN_HOST_PACKAGE_RECOMMENDS "ibverbs-providers, qemu-utils")
set(CPACK_DEBIAN_HOST_PACKAGE_SUGGESTS "dwcp-workbench, libvirt-daemon-system")
set(CPACK_COMPONENT_HOST_DESCRIPTION "live migration of virtual machines between hosts
The agent for libvirt hosts, and its command-line client.")

set(CPACK_DEBIAN_WORKBENCH_PACKAGE_NAME dwcp-workbench)
set(CPACK_DEBIAN_WORKBENCH_PACKAGE_SECTION admin)
set(CPACK_COMPONENT_WORKBENCH_DEPENDS host)
set(CPACK_COMPONENT_WORKBENCH_DESCRIPTION "simulates migrations of virtual machines over wide-area networks
Scenarios, their simulator, reports, and comparisons of results.")

if(TARGET dwcp_python)
  # The extension is for one minor version of Python.
  execute_process(COMMAND ${DWCP_PYTHON} -c "import sys; a, b = sys.version_info[:2]; print(f'python3 (>= {a}.{b}), python3 (<< {a}.{b + 1})')"
    OUTPUT_VARIABLE python_depends OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  list(APPEND CPACK_COMPONENTS_ALL python)
  set(CPACK_DEBIAN_PYTHON_PACKAGE_NAME python3-dwcp)
  set(CPACK_DEBIAN_PYTHON_PACKAGE_SECTION python)
  set(CPACK_DEBIAN_PYTHON_PACKAGE_DEPENDS "${python_depends}")
  set(CPACK_DEBIAN_PYTHON_PACKAGE_RECOMMENDS "python3-matplotlib, python3-pandas")
  set(CPACK_DEBIAN_PYTHON_PACKAGE_SUGGESTS "jupyter-notebook, python3-distributed")
  set(CPACK_DEBIAN_PYTHON_PACKAGE_CONTROL_EXTRA "${CMAKE_CURRENT_SOURCE_DIR}/python/postinst;${CMAKE_CURRENT_SOURCE_DIR}/python/prerm")
  set(CPACK_COMPONENT_PYTHON_DEPENDS workbench)
  set(CPACK_COMPONENT_PYTHON_DESCRIPTION "simulated migrations of virtual machines, from Python
Results as data frames, sweeps on clusters, and parts of the engine alone.")
endif()
include(CPack)
