cmake_minimum_required(VERSION 4.4)
project(dwcp VERSION 0.4.0 LANGUAGES C CXX
        DESCRIPTION "Live-migration engine for running virtual machines, and its workbench")

list(APPEND CMAKE_MODULE_PATH ${CMAKE_CURRENT_SOURCE_DIR}/cmake)
include(Compiler)
include(Cache)
include(Dependencies)
include(Optimisation)
include(Component)
include(Fuzz)
include(BuildInfo)

# The order is the order of dependence: a folder may use only those above it.
foreach(folder IN ITEMS
    engine/base engine/fields engine/platform engine/platform/native engine/platform/links engine/security engine/cache engine/ass
    engine/acp/core engine/acp/raft engine/acp/simplex engine/acp/succession
    engine/amst engine/hde engine/lookup engine/qemu_stream engine/mode engine/pba engine/itp engine/acp/service engine/acp/council engine/acp/realm engine/acp/domain engine/migration engine/transfer engine/replication engine/archive engine/edge engine/node engine/history engine/evidence engine/api
    engine/acp/etcd
    hypervisor/model hypervisor/libvirt
    config agent sim/tcp sim/rdma sim/flow sim reports scenarios cli/allocator cli)
  if(folder STREQUAL sim AND NOT TARGET dwcp_ns3)
    continue()
  endif()
  if(folder STREQUAL hypervisor/libvirt AND NOT (libvirt_FOUND AND libnbd_FOUND AND pugixml_FOUND))
    message(STATUS "libvirt, libnbd or pugixml not found: hypervisor/libvirt is left out (packages libvirt-dev libnbd-dev libpugixml-dev)")
    continue()
  endif()
  if(folder STREQUAL cli/allocator AND (DWCP_SANITIZE OR NOT jemalloc_FOUND))
    message(STATUS "the C library's malloc is taken: jemalloc was not found (package libjemalloc-dev), or a sanitizer brings its own")
    continue()
  endif()
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()

option(DWCP_BUILD_PYTHON "Build the extension of the Python module" OFF)
if(DWCP_BUILD_PYTHON)
  add_subdirectory(bindings/python)
endif()
option(DWCP_BUILD_TESTS "Build the tests" ON)
option(DWCP_BUILD_SLOW_TESTS "Build those tests, too, that take long to build and run (./dwcp test --slow sets it)" OFF)
if(DWCP_BUILD_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
option(DWCP_BUILD_BENCHES "Build the benches" ON)
if(DWCP_BUILD_BENCHES)
  add_subdirectory(bench EXCLUDE_FROM_ALL)  # each is built when it is asked for
endif()

include(Install)
add_subdirectory(packaging)
if(DWCP_BUILD_TESTS)
  include(Graph)
endif()
