# Requests of the control protocol from any bytes; tests/unit/engine/node uses a seeded mutator, libFuzzer coverage.
dwcp_fuzz(control
  SOURCES fuzz_control.cpp
  PARTS engine/base/error engine/base/units engine/mode/mode engine/base/percent engine/base/printable
    engine/fields/json_reader engine/fields/json_writer engine/fields/table
    engine/node/messages/control engine/node/messages/control_request engine/node/messages/order engine/node/messages/report
    engine/node/control/line_splitter engine/node/state/calendar
  LIBS nlohmann_json::nlohmann_json)
