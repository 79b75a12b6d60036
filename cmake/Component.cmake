# dwcp_component(NAME SOURCES... [PUBLIC libs...] [PRIVATE libs...])
# One folder, one static library `dwcp_NAME`, alias `dwcp::NAME`. Includes are written from the project's root.
function(dwcp_component name)
  cmake_parse_arguments(ARG "" "" "SOURCES;PUBLIC;PRIVATE" ${ARGN})
  add_library(dwcp_${name} STATIC ${ARG_SOURCES})
  add_library(dwcp::${name} ALIAS dwcp_${name})
  set_target_properties(dwcp_${name} PROPERTIES EXPORT_NAME ${name})
  target_include_directories(dwcp_${name} PUBLIC
    $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}> $<INSTALL_INTERFACE:include/dwcp>)
  target_compile_features(dwcp_${name} PUBLIC cxx_std_20)
  target_link_libraries(dwcp_${name} PUBLIC ${ARG_PUBLIC} PRIVATE $<BUILD_INTERFACE:dwcp_options> ${ARG_PRIVATE})
  dwcp_unity(dwcp_${name})
  set_property(GLOBAL APPEND PROPERTY DWCP_COMPONENTS dwcp_${name})
endfunction()

# Test programs are linked with mold where it works. Released programs and sanitizer builds keep the default linker.
if(NOT DWCP_SANITIZE)
  find_program(DWCP_MOLD mold)
endif()
if(DWCP_MOLD)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=mold DWCP_MOLD_WORKS)
endif()

# dwcp_test_compilation(TARGET): test code is compiled with -Og and one shared precompiled header
# (docs/decisions/0007-unity-builds.md).
function(dwcp_test_compilation target)
  set(common test_headers_Og)
  set(targets ${target})
  if(NOT TARGET ${common})
    file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/tests/nothing.cpp CONTENT "")
    add_executable(${common} ${PROJECT_BINARY_DIR}/tests/nothing.cpp)  # a program as they are: libraries get other flags
    target_precompile_headers(${common} PRIVATE ${PROJECT_SOURCE_DIR}/tests/precompiled.hpp)
    list(APPEND targets ${common})
  endif()
  foreach(one IN LISTS targets)
    target_compile_options(${one} PRIVATE $<$<CONFIG:Release>:-Og> -fpch-preprocess)
    target_link_libraries(${one} PRIVATE dwcp_options dwcp::platform GTest::gmock GTest::gtest GTest::gtest_main)
  endforeach()
  target_precompile_headers(${target} REUSE_FROM ${common})
  if(DWCP_MOLD_WORKS)
    target_link_options(${target} PRIVATE -fuse-ld=mold)
  endif()
endfunction()

# dwcp_test(NAME SOURCES... [LIBS libs...] [LABELS labels...] [SLOW cases...] [TIMEOUT s] [C_MALLOC]): a GoogleTest program; every case is
# a ctest case. SLOW: patterns of those that get that label, since they take long and a shorter one shows much the same.
# Labels with a meaning to ./dwcp test: slow (only with --slow), release_only (not under a sanitizer, where it would
# take minutes or measure the sanitizer). Property tests get a fixed seed from ctest, so that a red build stays red; run the
# program itself for fresh ones.
function(dwcp_test name)
  cmake_parse_arguments(ARG "C_MALLOC" "TIMEOUT" "SOURCES;LIBS;LABELS;SLOW" ${ARGN})
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 120)
  endif()
  if(DWCP_SANITIZE)
    math(EXPR ARG_TIMEOUT "${ARG_TIMEOUT} * 4")
  endif()
  if("slow" IN_LIST ARG_LABELS AND NOT DWCP_BUILD_SLOW_TESTS)
    return()
  endif()
  add_executable(test_${name} ${ARG_SOURCES})
  dwcp_unity(test_${name})
  target_link_libraries(test_${name} PRIVATE ${ARG_LIBS})
  dwcp_test_compilation(test_${name})
  target_compile_definitions(test_${name} PRIVATE DWCP_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
  # The memory that the program dwcp has: simulated worlds take a fifth less of the processor with it. C_MALLOC: the C library's, or what
  # LIBS brings.
  if(TARGET dwcp::allocator AND NOT ARG_C_MALLOC)
    target_link_libraries(test_${name} PRIVATE dwcp::allocator)
  endif()
  set(properties TIMEOUT ${ARG_TIMEOUT} ENVIRONMENT RC_PARAMS=seed=1)
  set(others *)
  if(ARG_SLOW)
    list(JOIN ARG_SLOW : slow)
    set(others -${slow})
    gtest_discover_tests(test_${name} TEST_PREFIX ${name}. TEST_FILTER ${slow} DISCOVERY_MODE PRE_TEST PROPERTIES ${properties} LABELS slow)
  endif()
  if(ARG_LABELS)  # an empty value would swallow the property after it
    list(APPEND properties LABELS "${ARG_LABELS}")
  endif()
  gtest_discover_tests(test_${name} TEST_PREFIX ${name}. TEST_FILTER ${others} DISCOVERY_MODE PRE_TEST PROPERTIES ${properties})
endfunction()

# dwcp_lab_program(TARGET...): what only runs in a lab is built when that begins, and with the slow tests.
function(dwcp_lab_program)
  if(NOT DWCP_BUILD_SLOW_TESTS)
    set_target_properties(${ARGN} PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
endfunction()

# dwcp_test_part(NAME SOURCES... [LIBS libs...]): what several test programs have in common, as `dwcp_NAME`. Each compiles it together with
# its own sources, which takes less than a compilation for it alone.
function(dwcp_test_part name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LIBS" ${ARGN})
  list(TRANSFORM ARG_SOURCES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
  add_library(dwcp_${name} INTERFACE)
  target_sources(dwcp_${name} INTERFACE ${ARG_SOURCES})
  target_link_libraries(dwcp_${name} INTERFACE ${ARG_LIBS})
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
