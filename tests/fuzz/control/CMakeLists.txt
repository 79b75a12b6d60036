# Requests of the control protocol from any bytes; tests/unit/engine/node uses a seeded mutator, libFuzzer coverage.
dwcp_fuzz(control
  SOURCES fuzz_control.cpp
  PARTS engine/base/error engine/base/units engine/mode/mode engine/node/control/control_request
    engine/node/control/line_splitter
  LIBS nlohmann_json::nlohmann_json)
