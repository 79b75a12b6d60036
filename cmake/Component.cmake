# dwcp_component(NAME SOURCES... [PUBLIC libs...] [PRIVATE libs...])
# One folder, one static library `dwcp_NAME`, alias `dwcp::NAME`. Includes are written from the project's root.
function(dwcp_component name)
  cmake_parse_arguments(ARG "" "" "SOURCES;PUBLIC;PRIVATE" ${ARGN})
  add_library(dwcp_${name} STATIC ${ARG_SOURCES})
  add_library(dwcp::${name} ALIAS dwcp_${name})
  set_target_properties(dwcp_${name} PROPERTIES EXPORT_NAME ${name})
  target_include_directories(dwcp_${name} PUBLIC
    $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}> $<INSTALL_INTERFACE:include/dwcp>)
  target_compile_features(dwcp_${name} PUBLIC cxx_std_20)  # what its headers need
  target_link_libraries(dwcp_${name} PUBLIC ${ARG_PUBLIC} PRIVATE $<BUILD_INTERFACE:dwcp_options> ${ARG_PRIVATE})
  dwcp_unity(dwcp_${name})
  set_property(GLOBAL APPEND PROPERTY DWCP_COMPONENTS dwcp_${name})
endfunction()

# dwcp_bench(NAME SOURCES... [LIBS libs...]): the bench of the folder bench/NAME; its program is bench_<NAME with / as _>,
# which ./dwcp bench NAME builds on demand and runs, with the memory that the program dwcp has.
function(dwcp_bench name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LIBS" ${ARGN})
  string(REPLACE "/" "_" target bench_${name})
  add_executable(${target} ${ARG_SOURCES})
  target_link_libraries(${target} PRIVATE dwcp_options dwcp::build_info ${ARG_LIBS})
  if(TARGET dwcp::allocator)
    target_link_libraries(${target} PRIVATE dwcp::allocator)
  endif()
  set_target_properties(${target} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bench/${name})
endfunction()
