# Optimisation levels (docs/decisions/0007-unity-builds.md). A component that is neither warm nor cold is compiled with -O2.

add_library(dwcp_json_instances STATIC ${CMAKE_CURRENT_LIST_DIR}/json/instances.cpp)
set_target_properties(dwcp_json_instances PROPERTIES EXPORT_NAME json_instances)
target_include_directories(dwcp_json_instances PRIVATE ${PROJECT_SOURCE_DIR} INTERFACE $<BUILD_INTERFACE:${CMAKE_CURRENT_LIST_DIR}/json>)
target_link_libraries(dwcp_json_instances PRIVATE nlohmann_json::nlohmann_json)

function(dwcp_optimise level)
  foreach(target IN LISTS ARGN)
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:${level}>)
    target_link_libraries(${target} PRIVATE dwcp_json_instances)
  endforeach()
endfunction()

# dwcp_warm(TARGET...): code that schedules the data path, or that a simulation runs for each event.
function(dwcp_warm)
  dwcp_optimise(-O1 ${ARGN})
endfunction()

# dwcp_cold(TARGET...): code that waits for people, files and other programs.
function(dwcp_cold)
  dwcp_optimise(-Og ${ARGN})
endfunction()

# dwcp_prefer_hot_code(PROGRAM COMPONENT...): of the copies of an inline function or template, the linker keeps the first. Linking these
# components before the program's own objects keeps the optimised copies.
function(dwcp_prefer_hot_code program)
  foreach(component IN LISTS ARGN)
    if(TARGET dwcp_${component})
      target_link_options(${program} PRIVATE LINKER:--whole-archive,$<TARGET_FILE:dwcp_${component}>,--no-whole-archive)
    endif()
  endforeach()
endfunction()
