# One set of compiler rules for all of the project's own code.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "${CMAKE_CXX_COMPILER} is GCC ${CMAKE_CXX_COMPILER_VERSION}; dwcp needs GCC 16 or newer. Set CC and CXX to it, "
    "and configure with --fresh")
endif()
# Installed headers must also compile as C++20, which users' programs may be written in (tests/compat/headers).
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and scanned sources are left out of unity builds
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
# std::format uses arithmetic routines that an older distribution's libgcc_s lacks. This links them statically; the unwinder stays shared.
string(APPEND CMAKE_CXX_STANDARD_LIBRARIES " -lgcc")
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
# Release keeps assertions: invariants stay on where they are cheap.
string(REPLACE "-DNDEBUG" "" CMAKE_CXX_FLAGS_RELEASE "${CMAKE_CXX_FLAGS_RELEASE}")
string(REPLACE "-O3" "-O2" CMAKE_CXX_FLAGS_RELEASE "${CMAKE_CXX_FLAGS_RELEASE}")

add_library(dwcp_options INTERFACE)
target_compile_options(dwcp_options INTERFACE -Wall -Wextra -Wconversion -Wshadow -Werror
  # g++ reports these inside coroutine frames and inlined Asio code where nothing is wrong
  -Wno-maybe-uninitialized -Wno-mismatched-new-delete -Wno-dangling-pointer)

# g++ collects its garbage from twice this many KiB on, instead of from 256 MiB: that spares a fifteenth of its time.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  add_compile_options(--param=ggc-min-heapsize=500000)
endif()

set(DWCP_SANITIZE "" CACHE STRING "Sanitizers, e.g. address,undefined or thread")
if(DWCP_SANITIZE)
  add_compile_options(-fsanitize=${DWCP_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${DWCP_SANITIZE})
  # Applying millions of relocations would double the time of a short test.
  string(APPEND CMAKE_EXE_LINKER_FLAGS " -no-pie")
endif()
if(DWCP_SANITIZE MATCHES thread)
  add_library(dwcp_tsan_suppressions OBJECT ${CMAKE_CURRENT_LIST_DIR}/tsan_suppressions.cpp)
  target_sources(dwcp_options INTERFACE $<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:$<TARGET_OBJECTS:dwcp_tsan_suppressions>>)
endif()

# Several sources of a folder are compiled as one: most of the time goes into the same headers and templates again and again
# (docs/decisions/0007-unity-builds.md). Private names are therefore unique within a folder. OFF while one file is worked on.
option(DWCP_UNITY "Compile several sources of a folder as one" ON)
set(unity_most 40)

# dwcp_unity(TARGET): after its last source was added.
function(dwcp_unity target)
  if(DWCP_UNITY)
    get_target_property(sources ${target} SOURCES)
    list(LENGTH sources count)
    set(size ${unity_most})
    if(count GREATER unity_most)  # as few parts as may be, of equal size
      math(EXPR parts "(${count} + ${unity_most} - 1) / ${unity_most}")
      math(EXPR size "(${count} + ${parts} - 1) / ${parts}")
    endif()
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE ${size})
    # g++ takes the sources for headers then, where a private type within a coroutine's frame would be a fault.
    target_compile_options(${target} PRIVATE -Wno-subobject-linkage)
  endif()
endfunction()
