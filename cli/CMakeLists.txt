add_subdirectory(agent)
add_subdirectory(history)
add_subdirectory(import)
add_subdirectory(page)
add_subdirectory(try)

# The one program. A subcommand's file is found by its place; what it links is added here.
file(GLOB command_sources CONFIGURE_DEPENDS commands/*.cpp gate/*.cpp security/transfer_options.cpp transfer/*.cpp)
list(FILTER command_sources EXCLUDE REGEX "transfer/host\\.cpp$")  # in dwcp::cli_agent
add_executable(dwcp_program main.cpp ${command_sources})
set_target_properties(dwcp_program PROPERTIES OUTPUT_NAME dwcp)
dwcp_unity(dwcp_program)
target_link_libraries(dwcp_program PRIVATE dwcp_options CLI11::CLI11 dwcp::base dwcp::build_info
  dwcp::cli_agent dwcp::cli_history dwcp::cli_import dwcp::cli_page dwcp::cli_try dwcp::native dwcp::transfer nlohmann_json::nlohmann_json)
# Those that this build has (the simulated world needs ns-3, the allocator jemalloc).
foreach(component IN ITEMS allocator scenarios explore calibrate advise capacity sim reports compare gate)
  if(TARGET dwcp::${component})
    target_link_libraries(dwcp_program PRIVATE dwcp::${component})
  endif()
endforeach()
dwcp_cold(dwcp_program)
dwcp_prefer_hot_code(dwcp_program base platform amst migration native sim_flow sim node)
