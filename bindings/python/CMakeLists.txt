# dwcp._native: components of the engine for Python.
include(Python)
set(Python3_EXECUTABLE ${DWCP_PYTHON})
find_package(Python3 3.11 COMPONENTS Interpreter Development.Module QUIET)
find_package(pybind11 2.10 QUIET)
if(NOT Python3_FOUND OR NOT pybind11_FOUND)
  message(STATUS "pybind11 or Python's headers not found: dwcp._native is left out (packages pybind11-dev python3-dev)")
  return()
endif()

pybind11_add_module(dwcp_python MODULE NO_EXTRAS
  native/batch.cpp native/buffers.cpp native/decoder.cpp native/encoder.cpp native/errors.cpp native/module.cpp
  native/stream.cpp)
set_target_properties(dwcp_python PROPERTIES OUTPUT_NAME _native
  LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/python/dwcp)
target_include_directories(dwcp_python PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(dwcp_python PRIVATE dwcp_options dwcp::build_info dwcp::hde dwcp::qemu_stream)
# Another module may already have loaded the distribution's C++ library, which can be older than the compiler's.
target_link_options(dwcp_python PRIVATE -static-libstdc++ LINKER:--exclude-libs,ALL)
dwcp_unity(dwcp_python)
