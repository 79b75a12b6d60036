dwcp_component(fields
  SOURCES json_reader.cpp json_writer.cpp table.cpp
  PUBLIC dwcp::base
  PRIVATE nlohmann_json::nlohmann_json)
dwcp_warm(dwcp_fields)
