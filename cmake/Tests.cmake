# GoogleTest suites, and the programs that hold them (tests/programs.cmake).

# Test programs are linked with mold where it works. Released programs and sanitizer builds keep the default linker.
if(NOT DWCP_SANITIZE)
  find_program(DWCP_MOLD mold)
endif()
if(DWCP_MOLD)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=mold DWCP_MOLD_WORKS)
endif()

# dwcp_timeout(VARIABLE SECONDS): the limit for a test that runs compiled code, which a sanitizer slows down.
function(dwcp_timeout variable seconds)
  if(DWCP_SANITIZE)
    math(EXPR seconds "${seconds} * 4")
  endif()
  set(${variable} ${seconds} PARENT_SCOPE)
endfunction()

# dwcp_test_compilation(TARGET): the flags of test code, which the precompiled header must share.
function(dwcp_test_compilation target)
  dwcp_cold(${target})
  target_compile_options(${target} PRIVATE -fpch-preprocess)
  target_link_libraries(${target} PRIVATE dwcp_options dwcp_test_paths dwcp::platform GTest::gmock GTest::gtest GTest::gtest_main)
endfunction()

file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/tests/nothing.cpp CONTENT "")
add_executable(test_headers ${PROJECT_BINARY_DIR}/tests/nothing.cpp)  # a program, because libraries get other flags
target_precompile_headers(test_headers PRIVATE <tests/precompiled.hpp>)  # a quoted name would become an absolute path
dwcp_test_compilation(test_headers)
if(CMAKE_CXX_COMPILER_LAUNCHER)
  # ccache takes the previous precompiled header for an input of the next. It would then never hit, and nor would any test.
  set(stale ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/test_headers.dir/cmake_pch.hxx.gch)
  set_property(TARGET test_headers PROPERTY CXX_COMPILER_LAUNCHER
    sh ${CMAKE_CURRENT_LIST_DIR}/launch/fresh_header.sh ${stale} ${CMAKE_CXX_COMPILER_LAUNCHER})
endif()

# The only test code that names the checkout, so that all the rest comes from the compiler cache (tests/paths.hpp).
add_library(dwcp_test_paths STATIC ${PROJECT_SOURCE_DIR}/tests/paths.cpp)
target_include_directories(dwcp_test_paths PUBLIC ${PROJECT_SOURCE_DIR})
target_compile_definitions(dwcp_test_paths PRIVATE DWCP_SOURCE_DIR="${PROJECT_SOURCE_DIR}" DWCP_PROGRAM="${PROJECT_BINARY_DIR}/cli/dwcp")

function(dwcp_test_program program)
  foreach(directory IN LISTS ARGN)
    set_property(GLOBAL PROPERTY DWCP_PROGRAM_OF_${PROJECT_SOURCE_DIR}/tests/${directory} ${program})
  endforeach()
endfunction()

function(dwcp_test_unit first)
  foreach(suite IN LISTS ARGN)
    set_property(GLOBAL PROPERTY DWCP_UNIT_OF_${suite} ${first})
  endforeach()
endfunction()

function(dwcp_program_of_directory result directory)
  while(directory MATCHES "/tests/")
    get_property(program GLOBAL PROPERTY DWCP_PROGRAM_OF_${directory})
    if(program)
      set(${result} ${program} PARENT_SCOPE)
      return()
    endif()
    cmake_path(GET directory PARENT_PATH directory)
  endwhile()
  message(FATAL_ERROR "no test program holds ${CMAKE_CURRENT_SOURCE_DIR}; add the directory to tests/programs.cmake")
endfunction()

function(dwcp_add_test_executable program)
  add_executable(test_${program})
  set_target_properties(test_${program} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
  dwcp_test_compilation(test_${program})
  target_precompile_headers(test_${program} REUSE_FROM test_headers)
  if(DWCP_UNITY)
    set_target_properties(test_${program} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
    target_compile_options(test_${program} PRIVATE -Wno-subobject-linkage)
  endif()
  if(DWCP_MOLD_WORKS)
    target_link_options(test_${program} PRIVATE -fuse-ld=mold)
  endif()
  set_property(GLOBAL APPEND PROPERTY DWCP_TEST_PROGRAMS ${program})
endfunction()

# dwcp_test(NAME SOURCES... [LIBS libs...] [LABELS labels...] [SLOW cases...] [TIMEOUT s] [ENVIRONMENT NAME=VALUE...] [CASES_IN files...]
#   [RUNS_PROGRAM] [ALONE] [C_MALLOC]): a suite. Each case of its sources becomes the ctest case NAME.Suite.Case.
# - LIBS: all that it tests, because ./dwcp check selects suites by them. RUNS_PROGRAM: it starts dwcp.
# - LABELS: slow (only with ./dwcp test --slow), release_only (not under a sanitizer, where it would take minutes or measure the sanitizer).
# - SLOW: patterns of the cases that get the label slow. CASES_IN: files with further cases that are compiled elsewhere.
# - ALONE: a program of its own, test_NAME, for a suite that changes what is linked. Slow suites are alone too, and so are those with
#   C_MALLOC, which do without the allocator of the program dwcp.
# Property tests get a fixed seed from ctest, so that a red build stays red; run the program itself for fresh ones.
function(dwcp_test name)
  cmake_parse_arguments(ARG "ALONE;C_MALLOC;RUNS_PROGRAM" "TIMEOUT" "SOURCES;CASES_IN;LIBS;LABELS;SLOW;ENVIRONMENT" ${ARGN})
  if("slow" IN_LIST ARG_LABELS AND NOT DWCP_BUILD_SLOW_TESTS)
    return()
  endif()
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 120)
  endif()
  dwcp_timeout(ARG_TIMEOUT ${ARG_TIMEOUT})
  if(ARG_ALONE OR ARG_C_MALLOC OR "slow" IN_LIST ARG_LABELS)
    set(program ${name})
  else()
    dwcp_program_of_directory(program ${CMAKE_CURRENT_SOURCE_DIR})
  endif()
  if(NOT TARGET test_${program})
    dwcp_add_test_executable(${program})
    if(TARGET dwcp::allocator AND NOT ARG_C_MALLOC)
      target_link_libraries(test_${program} PRIVATE dwcp::allocator)
    endif()
  endif()
  foreach(key IN ITEMS SOURCES CASES_IN)
    foreach(source IN LISTS ARG_${key})
      cmake_path(ABSOLUTE_PATH source NORMALIZE)
      set_property(GLOBAL APPEND PROPERTY DWCP_SUITE_${name}_${key} ${source})
    endforeach()
  endforeach()
  foreach(key IN ITEMS LIBS LABELS SLOW TIMEOUT ENVIRONMENT RUNS_PROGRAM)
    set_property(GLOBAL PROPERTY DWCP_SUITE_${name}_${key} ${ARG_${key}})
  endforeach()
  set_property(GLOBAL PROPERTY DWCP_SUITE_${name}_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_property(TARGET test_${program} APPEND PROPERTY DWCP_SUITES ${name})
  target_link_libraries(test_${program} PRIVATE ${ARG_LIBS})
  if(ARG_RUNS_PROGRAM)
    add_dependencies(test_${program} dwcp_program)
  endif()
endfunction()

# dwcp_test_part(NAME SOURCES... [LIBS libs...]): what several suites have in common, as `dwcp_NAME`. A program compiles it within the unit
# of the first suite that uses it, which takes less time than a unit of its own.
function(dwcp_test_part name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LIBS" ${ARGN})
  list(TRANSFORM ARG_SOURCES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
  add_library(dwcp_${name} INTERFACE)
  set_property(GLOBAL PROPERTY DWCP_PART_dwcp_${name} ${ARG_SOURCES})
  target_link_libraries(dwcp_${name} INTERFACE ${ARG_LIBS})
endfunction()

# dwcp_lab_program(TARGET...): what only runs in a lab is built when that begins, and with the slow tests.
function(dwcp_lab_program)
  if(NOT DWCP_BUILD_SLOW_TESTS)
    set_target_properties(${ARGN} PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
endfunction()

# Adds a suite's sources to its program. A source that an earlier suite of the program has added stays in that suite's unit.
function(dwcp_add_suite_sources target suite)
  get_property(sources GLOBAL PROPERTY DWCP_SUITE_${suite}_SOURCES)
  get_property(libraries GLOBAL PROPERTY DWCP_SUITE_${suite}_LIBS)
  foreach(library IN LISTS libraries)
    get_property(shared GLOBAL PROPERTY DWCP_PART_${library})
    list(APPEND sources ${shared})
  endforeach()
  set_property(GLOBAL PROPERTY DWCP_SUITE_${suite}_SOURCES ${sources})
  get_target_property(present ${target} SOURCES)
  list(REMOVE_ITEM sources ${present})
  get_property(unit GLOBAL PROPERTY DWCP_UNIT_OF_${suite})
  if(NOT unit)
    set(unit ${suite})
  endif()
  if(sources)
    target_sources(${target} PRIVATE ${sources})
    set_source_files_properties(${sources} TARGET_DIRECTORY ${target} PROPERTIES UNITY_GROUP ${unit})
  endif()
endfunction()

# Called once, after the last suite. ctest asks each program for its cases (cmake/IncludeTests.cmake).
function(dwcp_finish_test_programs)
  get_property(programs GLOBAL PROPERTY DWCP_TEST_PROGRAMS)
  foreach(program IN LISTS programs)
    get_target_property(suites test_${program} DWCP_SUITES)
    set(stem ${PROJECT_BINARY_DIR}/tests/cases/${program})
    set(table "set(suites ${suites})\n")
    foreach(suite IN LISTS suites)
      dwcp_add_suite_sources(test_${program} ${suite})
      foreach(key IN ITEMS SOURCES CASES_IN LABELS SLOW TIMEOUT ENVIRONMENT)
        get_property(value GLOBAL PROPERTY DWCP_SUITE_${suite}_${key})
        string(REPLACE "${PROJECT_SOURCE_DIR}/" "" value "${value}")
        string(APPEND table "set(${suite}_${key} \"${value}\")\n")
      endforeach()
    endforeach()
    file(CONFIGURE OUTPUT ${stem}-suites.cmake CONTENT "${table}" @ONLY)
    file(CONFIGURE OUTPUT ${stem}-include.cmake @ONLY CONTENT
      "set(program ${PROJECT_BINARY_DIR}/tests/test_${program})\nset(stem ${stem})\nset(cmake ${CMAKE_COMMAND})\ninclude(${PROJECT_SOURCE_DIR}/cmake/IncludeTests.cmake)\n")
    set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${stem}-include.cmake)
  endforeach()
endfunction()
