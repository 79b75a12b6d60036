# HTTP requests and answers from any bytes.
dwcp_fuzz(api
  SOURCES fuzz_api.cpp
  PARTS engine/base/error engine/base/http_parser engine/base/percent engine/base/units
        engine/api/message engine/api/request_reader engine/api/response_reader engine/api/span engine/api/target engine/node/state/calendar)
