# The input of dwcp calibrate from any bytes.
dwcp_fuzz(history
  SOURCES fuzz_history.cpp
  PARTS engine/base/error engine/base/plain_blanks engine/base/plain_text engine/base/printable engine/base/units scenarios/calibrate/history
  LIBS nlohmann_json::nlohmann_json)
