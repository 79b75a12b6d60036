include(ReportPage)
set(page ${PROJECT_BINARY_DIR}/generated/report_page.cpp)
dwcp_report_page(${page})
set_source_files_properties(${page} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # large, and made again with every script
dwcp_component(reports
  SOURCES analysis_json.cpp analysis_text.cpp answer.cpp failure.cpp foretold.cpp html_page.cpp json.cpp junit.cpp perfetto.cpp progress.cpp progress_line.cpp report.cpp report_events.cpp report_series.cpp result.cpp result_metric.cpp rows.cpp run_document.cpp run_folders.cpp
    summary.cpp terminal.cpp text.cpp timeline.cpp output.cpp ${page}
  PUBLIC dwcp::base
  PRIVATE nlohmann_json::nlohmann_json)
add_subdirectory(compare)
add_subdirectory(gate)
dwcp_cold(dwcp_reports)
