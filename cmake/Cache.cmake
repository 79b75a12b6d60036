# ccache, set up so that checkouts in different directories share their objects. The launcher installs it; without it every build is cold.
find_program(CCACHE ccache)

set(cache_home "$ENV{XDG_CACHE_HOME}")
if(NOT cache_home AND NOT "$ENV{HOME}" STREQUAL "")
  set(cache_home "$ENV{HOME}/.cache")
endif()
set(DWCP_CCACHE_SIZE 5G CACHE STRING "The size limit of the compiler cache")

# No object names the checkout's directory. ccache makes paths relative, so __FILE__ may begin with either prefix.
file(RELATIVE_PATH relative_root ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR})
string(REGEX REPLACE "/$" "" relative_root "${relative_root}")
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/= -fmacro-prefix-map=${relative_root}/=)

if(NOT CCACHE)
  return()
endif()
# The sloppiness is what ccache's manual requires for precompiled headers.
set(settings CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1 CCACHE_SLOPPINESS=pch_defines,time_macros)
# By default ccache identifies a compiler by its file's size and time, which say nothing about the compiler behind a wrapper script.
list(APPEND settings "CCACHE_COMPILERCHECK=%compiler% -v")
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # ccache cannot tell that from the name `c++`. With an unknown compiler, it reuses a precompiled header only if its inputs have the
  # same modification times, so every new checkout would compile all tests.
  list(APPEND settings CCACHE_COMPILERTYPE=gcc)
endif()
if(NOT "$ENV{CCACHE_DIR}" STREQUAL "")
  list(APPEND settings "CCACHE_DIR=$ENV{CCACHE_DIR}")  # the user's own cache keeps its own limit
else()
  execute_process(COMMAND ${CMAKE_COMMAND} -E make_directory ${cache_home}/dwcp/ccache RESULT_VARIABLE failed ERROR_QUIET)
  if(NOT cache_home OR failed)
    message(WARNING "ccache is not used: cannot create '${cache_home}/dwcp/ccache'; set XDG_CACHE_HOME or CCACHE_DIR")
    return()
  endif()
  list(APPEND settings CCACHE_DIR=${cache_home}/dwcp/ccache CCACHE_MAXSIZE=${DWCP_CCACHE_SIZE})
endif()
set(CMAKE_CXX_COMPILER_LAUNCHER env ${settings} ${CCACHE})
